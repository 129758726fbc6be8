// Names the requests of S3's REST API, and joins those of a multipart upload into a transaction
// (see "Uploading and copying objects using multipart upload" in Amazon's guide).
//
// The server is a real one, because an S3 of our own would be much code outside our subject. The
// completion of an upload is its commit, so the explanations for SQL apply unchanged.
#include <fmt/format.h>
#include <re2/re2.h>

#include <deque>

#include "app/protocols/http_reader.h"
#include "app/protocols/wire_protocol.h"
#include "harness/programs/url.h"

namespace faultline::harness {
namespace {

// CompleteMultipartUpload commits the parts.
constexpr RequestKind upload_completion{Purpose::write, "before upload completion",
                                        "after upload completion", RequestKind::Family::http, true};

class S3Protocol final : public WireProtocol {
 public:
  std::vector<WireRequest> read_requests(std::string_view bytes) override {
    std::vector<WireRequest> requests;
    for (const HttpMessage& message : requests_.add(bytes)) {
      responses_.expect_response_to(message.method);
      const WireRequest& request = requests.emplace_back(request_in(message));
      are_staged_.push_back(!request.transaction.empty() && !is_commit(request.kind));
    }
    return requests;
  }

  std::vector<WireResponse> read_responses(std::string_view bytes) override {
    static const RE2 error_code(R"(<Error>\s*<Code>(\w+))");
    std::vector<WireResponse> responses;
    for (const HttpMessage& message : responses_.add(bytes)) {
      // The completion of an upload can have an error inside the status 200.
      std::string code;
      const bool is_error =
          RE2::PartialMatch(message.body, error_code, &code) || message.status >= 400;
      const bool is_staged = !are_staged_.empty() && are_staged_.front();
      if (!are_staged_.empty()) are_staged_.pop_front();
      responses.push_back(
          {fmt::format("status {}{}{}", message.status, code.empty() ? "" : " ", code), is_error,
           !is_error, is_staged && !is_error});
    }
    return responses;
  }

  std::string error_body(unsigned status) const override {
    std::string_view code = status < 500 ? "AccessDenied" : "InternalError";
    if (status == 429 || status == 503) code = "SlowDown";
    return fmt::format("<Error><Code>{}</Code><Message>injected by Faultline</Message></Error>",
                       code);
  }

 private:
  static WireRequest request_in(const HttpMessage& message) {
    static const RE2 upload_id(R"([?&]uploadId=([^&]+))");
    static const RE2 begins_upload(R"([?&]uploads\b)");
    const std::string path = percent_decoded(message.path().erase(0, 1));
    WireRequest request{message.is_safe() ? &request_kinds::http_read : &request_kinds::http_write};
    std::string operation = message.method;
    if (message.method == "PUT") request.data = plain_body(message);

    if (!message.is_safe() && RE2::PartialMatch(message.target, upload_id, &request.transaction)) {
      operation = message.method == "PUT" ? "UploadPart" : "AbortMultipartUpload";
      if (message.method == "POST") {
        operation = "CompleteMultipartUpload";
        request.kind = &upload_completion;
      }
    } else if (message.method == "POST" && RE2::PartialMatch(message.target, begins_upload)) {
      operation = "CreateMultipartUpload";
      request.transaction = path;  // The upload has no id yet.
    }
    request.text = operation + " " + path;
    return request;
  }

  HttpReader requests_{HttpReader::Direction::requests};
  HttpReader responses_{HttpReader::Direction::responses};
  std::deque<bool> are_staged_;  // For each request without a response.
};

std::string prefix_of_object(const ServerCall&, const std::string&, const std::string& path,
                             const InputIds&) {
  const std::string folder = path.substr(0, path.rfind('/') + 1);
  const std::size_t key = folder.find('/') + 1;
  return key == 0 ? "" : folder.substr(0, key) + fixed_prefix_of(folder.substr(key), "/");
}

}  // namespace

const ServerKind& s3_kind() {
  static const ServerKind kind = [] {
    ServerKind own = http_server_kind(
        {.name = "s3",
         .protocol = "s3",
         .usual_address = "^localhost:9000$|minio",
         .make_wire = make_reader<S3Protocol>,
         .requests = {&upload_completion},
         .fixes = {{Mistake::repeated_write, Fix::Side::output, "store-not-idempotent",
                    "After a fault a record is written again. Derive the object's key from its "
                    "partition and first offset, so that the second write replaces the first."}},
         .needs = {{R"(NoSuchBucket for \S+ ([\w.-]+))",
                    "Create the bucket with --setup 's3:mb NAME'.", R"(mb \1)"}},
         .compose = {.images = {{"minio"},
                                {"localstack", "MinIO, which has only S3", 4566},
                                {"s3mock|seaweedfs|rustfs|garage", "MinIO"}},
                     .user = "MINIO_ROOT_USER,MINIO_ACCESS_KEY",
                     .password = "MINIO_ROOT_PASSWORD,MINIO_SECRET_KEY",
                     .has_other_ports = true,
                     .has_version_in_tag = false},
         .query_for = prefix_of_object});
    // S3 does not look into an object, so it cannot refuse one record.
    for (RequestErrors& errors : own.errors) errors.of_one_record = {};
    return own;
  }();
  return kind;
}

}  // namespace faultline::harness
