"""Archives the orders in S3 as gzipped lines, with a multipart upload for each batch. The faulty
version commits once the part is uploaded, but an object exists only when its upload is complete."""

import gzip
import sys
import uuid

import boto3
from orders import batches, commit

is_faulty = "--faulty" in sys.argv
s3 = boto3.client("s3")
for orders in batches():
    target = {"Bucket": "archive", "Key": f"orders/{uuid.uuid4()}.gz"}
    target["UploadId"] = s3.create_multipart_upload(**target)["UploadId"]
    lines = "".join(f"{order}\n" for order in orders)
    part = s3.upload_part(**target, PartNumber=1, Body=gzip.compress(lines.encode()))

    if is_faulty:
        commit()
    parts = {"Parts": [{"PartNumber": 1, "ETag": part["ETag"]}]}
    s3.complete_multipart_upload(**target, MultipartUpload=parts)
    if not is_faulty:
        commit()
