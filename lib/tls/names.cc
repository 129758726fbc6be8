#include "tls/names.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>

namespace faultline::tls {
namespace {

// The attribute keywords from RFC 2253, section 2.3. Every other attribute is written as its OID
// and its encoding.
constexpr auto attribute_keywords =
    std::to_array<std::pair<int, std::string_view>>({{NID_commonName, "CN"},
                                                     {NID_localityName, "L"},
                                                     {NID_stateOrProvinceName, "ST"},
                                                     {NID_organizationName, "O"},
                                                     {NID_organizationalUnitName, "OU"},
                                                     {NID_countryName, "C"},
                                                     {NID_streetAddress, "STREET"},
                                                     {NID_domainComponent, "DC"},
                                                     {NID_userId, "UID"}});

/// Copies and frees a buffer that OpenSSL has allocated.
std::string take_bytes(unsigned char* bytes, int size) {
  std::string text(as_text({bytes, static_cast<std::size_t>(std::max(size, 0))}));
  OPENSSL_free(bytes);
  return text;
}

std::string escaped(std::string_view value) {
  std::string text;
  for (std::size_t i = 0; i < value.size(); ++i) {
    const bool is_outer_blank =
        value[i] == ' ' && (i < value.find_first_not_of(' ') || i > value.find_last_not_of(' '));
    if (value[i] == '\0') {
      text += "\\00";
      continue;
    }
    if (is_outer_blank || std::string_view(",=+<>#;\"\\").find(value[i]) != std::string_view::npos)
      text += '\\';
    text += value[i];
  }
  return text;
}

std::string attribute_text(const X509_NAME_ENTRY* entry) {
  const ASN1_OBJECT* const type = X509_NAME_ENTRY_get_object(entry);
  const ASN1_STRING* const value = X509_NAME_ENTRY_get_data(entry);
  unsigned char* bytes = nullptr;
  for (const auto& [id, keyword] : attribute_keywords) {
    if (id != OBJ_obj2nid(type)) continue;
    const int size = ASN1_STRING_to_UTF8(&bytes, value);
    if (size >= 0) return fmt::format("{}={}", keyword, escaped(take_bytes(bytes, size)));
  }

  std::array<char, 256> oid{};
  OBJ_obj2txt(oid.data(), oid.size(), type, 1);
  const int size = i2d_ASN1_PRINTABLE(value, &bytes);
  const std::string encoding = take_bytes(bytes, size);
  return fmt::format("{}=#{:02x}", oid.data(), fmt::join(as_bytes(encoding), ""));
}

WallTime wall_time_of(const ASN1_TIME* time) {
  // WallTime ends in the year 2262, but a certificate that never expires has the year 9999.
  constexpr int days_max = 100'000;
  const Owned<ASN1_TIME> epoch(ASN1_TIME_set(nullptr, 0), ASN1_TIME_free);
  int days = 0;
  int seconds = 0;
  ASN1_TIME_diff(&days, &seconds, epoch.get(), time);
  return WallTime(std::chrono::days(std::clamp(days, -days_max, days_max)) +
                  std::chrono::seconds(seconds));
}

}  // namespace

std::string subject_of(const X509& certificate) {
  const X509_NAME* const name = X509_get_subject_name(&certificate);
  std::string subject;
  std::string part;  // The attributes of one relative distinguished name, in their original order.
  const int count = X509_NAME_entry_count(name);
  for (int i = 0; i < count; ++i) {
    const X509_NAME_ENTRY* const entry = X509_NAME_get_entry(name, i);
    part += (part.empty() ? "" : "+") + attribute_text(entry);
    if (i + 1 < count &&
        X509_NAME_ENTRY_set(X509_NAME_get_entry(name, i + 1)) == X509_NAME_ENTRY_set(entry))
      continue;
    subject.insert(0, subject.empty() ? part : part + ",");
    part.clear();
  }
  return subject;
}

std::set<std::string> hosts_of(const X509& certificate) {
  const Owned<GENERAL_NAMES> names(static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(
                                       &certificate, NID_subject_alt_name, nullptr, nullptr)),
                                   GENERAL_NAMES_free);
  std::set<std::string> hosts;
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const Owned<BIO> text(BIO_new(BIO_s_mem()), BIO_free_all);
    GENERAL_NAME_print(text.get(), sk_GENERAL_NAME_value(names.get(), i));
    hosts.insert(text_in(*text));
  }
  return hosts;
}

bool is_address(const std::string& host) {
  return Owned<ASN1_OCTET_STRING>(a2i_IPADDRESS(host.c_str()), ASN1_OCTET_STRING_free) != nullptr;
}

WallTime start_of(const X509& certificate) {
  return wall_time_of(X509_get0_notBefore(&certificate));
}

WallTime expiry_of(const X509& certificate) {
  return wall_time_of(X509_get0_notAfter(&certificate));
}

}  // namespace faultline::tls
