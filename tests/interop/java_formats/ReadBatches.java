// Reads record batches in hexadecimal from standard input, one on each line, as Kafka's consumer
// does in CompletedFetch. Prints a line for each: "!" and the error, or a digest of its records.
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.BufferSupplier;

// A damaged length then fails without an allocation of gigabytes.
final int RECORD_BYTES_MAX = 64 << 20;
final BufferSupplier buffers = BufferSupplier.create();

void add(MessageDigest digest, ByteBuffer bytes) {
  digest.update((bytes == null ? "null," : bytes.remaining() + ",").getBytes());
  if (bytes != null) digest.update(bytes);
}

String digestOf(byte[] bytes) throws Exception {
  var digest = MessageDigest.getInstance("SHA-256");
  var batch = MemoryRecords.readableRecords(ByteBuffer.wrap(bytes)).batches().iterator().next();
  batch.ensureValid();
  try (var records = batch.streamingIterator(buffers, RECORD_BYTES_MAX)) {
    while (records.hasNext()) {
      var record = records.next();
      digest.update((record.offset() - batch.baseOffset() + "," + record.timestamp()).getBytes());
      add(digest, record.key());
      add(digest, record.value());
      for (var header : record.headers()) {
        add(digest, ByteBuffer.wrap(header.key().getBytes()));
        add(digest, header.value() == null ? null : ByteBuffer.wrap(header.value()));
      }
    }
  }
  return HexFormat.of().formatHex(digest.digest());
}

void main() throws IOException {
  var input = new BufferedReader(new InputStreamReader(System.in));
  for (String line; (line = input.readLine()) != null; ) {
    try {
      IO.println(digestOf(HexFormat.of().parseHex(line)));
    } catch (Throwable error) {
      IO.println(("!" + error + ", from " + error.getCause()).replace('\n', ' '));
    }
  }
}
