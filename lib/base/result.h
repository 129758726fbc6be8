// Result<T> represents errors as values.
//
// `Error::injected` marks a failure that the simulator has injected. Any other error that reaches a
// driver in a simulated run is unexpected, and fails the run. Kafka's error codes are a separate
// enum (broker/protocol). Errc is mapped to them once, at the edge of a request handler.
#pragma once

#include <cstdint>
#include <new>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

namespace faultline {

enum class Errc : std::uint8_t {
  none,
  cancelled,           // The task was cancelled or its node crashed. This state is permanent.
  timed_out,           // The deadline passed. A write may still take effect later.
  connection_refused,  // No process listens at the address.
  connection_reset,    // The peer or the network broke the connection.
  unreachable,         // There is no route, or the host is unknown.
  closed,              // The object was used after a close or a shutdown.
  address_in_use,
  not_found,
  already_exists,
  not_a_directory,
  directory_not_empty,
  locked,       // Another process holds the data directory.
  no_space,     // The disk is full, or the quota is used up.
  read_only,    // The disk refuses all changes.
  io_error,     // The device failed.
  corrupt,      // Bytes on the disk fail their integrity check.
  malformed,    // External input cannot be parsed.
  truncated,    // The input ends in the middle of a value.
  too_large,    // A value exceeds a stated limit.
  unsupported,  // This build lacks the version, codec or feature.
  invalid_argument,
  resource_exhausted,  // Descriptors, connections or a memory budget have run out.
  internal,
  permission_denied,  // The process lacks a permission for a file or a directory.
  incomplete,         // A file, or a part of it, is missing although it was durable.
};

/// Returns the lower-case name of `code`, as in the enum.
std::string_view to_string(Errc code) noexcept;

/// The constructors, assignments and destructor are marked cold, so that the compiler moves error
/// handling out of the hot path.
struct Error {
  Errc code = Errc::none;
  bool injected = false;  // Whether the simulator injected the error.
  std::string detail;     // A text for people that names the file, the field or the expected value.

  [[gnu::cold]] Error() noexcept;
  [[gnu::cold]] Error(Errc error_code, std::string error_detail = {},
                      bool was_injected = false) noexcept;
  [[gnu::cold]] Error(const Error& other);
  [[gnu::cold]] Error(Error&& other) noexcept;
  [[gnu::cold]] Error& operator=(const Error& other);
  [[gnu::cold]] Error& operator=(Error&& other) noexcept;
  [[gnu::cold]] ~Error();

  bool operator==(Errc other) const noexcept { return code == other; }
};

/// Returns text such as "io_error: segment 00000000000000000000.log (injected)".
std::string to_string(const Error& error);

/// Ends the process, because the program has read the value of a Result that holds `error`. Each
/// type of error has an overload.
[[noreturn, gnu::cold]] void missing_value(const Error& error, const char* file, int line);

namespace result_detail {

// These concepts are equivalent to the standard library's traits, but the compiler evaluates them
// without instantiating a class.
template <class From, class To>
concept Converts = requires(void (&take)(To), From&& from) { take(static_cast<From&&>(from)); };
template <class From, class To>
concept Constructs = requires(From&& from) { ::new To(static_cast<From&&>(from)); };

struct NoValue {};

}  // namespace result_detail

/// Holds either a value of type `T` or an error of type `E`, and converts implicitly from both.
/// `Result<>` holds no value on success.
///
/// Hundreds of types are wrapped in a Result, so this class is written to be cheap to compile
/// (docs/internals/design/build.md#compile-time).
template <class T = void, class E = Error>
class Result {
  using Value = std::conditional_t<std::is_void_v<T>, result_detail::NoValue, T>;
  using Reference = std::conditional_t<std::is_void_v<T>, void, Value&>;
  using ConstReference = std::conditional_t<std::is_void_v<T>, void, const Value&>;

 public:
  using value_type = T;

  Result() : value_(), has_value_(true) {}

  template <class From = Value>
    requires(!std::is_same_v<const std::remove_reference_t<From>, const Result> &&
             result_detail::Converts<From, Value> && !result_detail::Constructs<From, E>)
  Result(From&& value) : value_(static_cast<From&&>(value)), has_value_(true) {}

  template <class From = E, class = void>
    requires(!std::is_same_v<const std::remove_reference_t<From>, const Result> &&
             result_detail::Converts<From, E> && !result_detail::Constructs<From, Value>)
  Result(From&& error) : error_(static_cast<From&&>(error)), has_value_(false) {}

  /// Holds `value` as the value, even if it could be converted to an error.
  Result(std::in_place_t /*tag*/, Value value)
      : value_(static_cast<Value&&>(value)), has_value_(true) {}

  template <class OtherT, class OtherE>
    requires(result_detail::Converts<typename Result<OtherT, OtherE>::Value, Value> &&
             result_detail::Converts<OtherE, E>)
  Result(Result<OtherT, OtherE> other) {
    construct(static_cast<Result<OtherT, OtherE>&&>(other));
  }

  Result(const Result& other)
    requires result_detail::Constructs<const Value&, Value>
      : has_value_(other.has_value_) {
    if (has_value_) {
      ::new (static_cast<void*>(&value_)) Value(other.value_);
    } else {
      ::new (static_cast<void*>(&error_)) E(other.error_);
    }
  }
  Result(Result&& other) noexcept { construct(static_cast<Result&&>(other)); }
  Result& operator=(Result other) noexcept {
    destroy();
    construct(static_cast<Result&&>(other));
    return *this;
  }
  ~Result() { destroy(); }

  bool has_value() const noexcept { return has_value_; }
  bool has_error() const noexcept { return !has_value_; }
  explicit operator bool() const noexcept { return has_value_; }

  /// Returns the value. Requires: has_value(). Otherwise the process ends, printing the error and
  /// the call site.
  Reference value(const char* file = __builtin_FILE(), int line = __builtin_LINE()) & {
    if (!has_value_) missing_value(error_, file, line);
    return static_cast<Reference>(value_);
  }
  ConstReference value(const char* file = __builtin_FILE(), int line = __builtin_LINE()) const& {
    if (!has_value_) missing_value(error_, file, line);
    return static_cast<ConstReference>(value_);
  }
  T value(const char* file = __builtin_FILE(), int line = __builtin_LINE()) && {
    if (!has_value_) missing_value(error_, file, line);
    return static_cast<T>(static_cast<Value&&>(value_));
  }

  /// Requires: has_value().
  Reference operator*() & { return value(); }
  ConstReference operator*() const& { return value(); }
  T operator*() && { return static_cast<Result&&>(*this).value(); }
  Value* operator->() { return &value(); }
  const Value* operator->() const { return &value(); }

  /// The error, or a default E if there is a value.
  E error() const& { return has_value_ ? E() : E(error_); }
  E error() && { return has_value_ ? E() : E(static_cast<E&&>(error_)); }

 private:
  template <class, class>
  friend class Result;

  template <class Other>
  void construct(Other&& other) {
    has_value_ = other.has_value_;
    if (has_value_) {
      ::new (static_cast<void*>(&value_))
          Value(static_cast<decltype(other.value_)&&>(other.value_));
    } else {
      ::new (static_cast<void*>(&error_)) E(static_cast<decltype(other.error_)&&>(other.error_));
    }
  }

  void destroy() noexcept {
    if (has_value_) [[likely]] {
      value_.~Value();
    } else {
      error_.~E();
    }
  }

  union {
    Value value_;
    E error_;
  };
  bool has_value_;
};

}  // namespace faultline

#define FAULTLINE_CONCAT_(a, b) a##b
#define FAULTLINE_CONCAT(a, b) FAULTLINE_CONCAT_(a, b)

// Evaluates to the value of a Result, or returns its error from the enclosing function. It is an
// expression: `auto n = TRY(stream.read_some(...));`
#define TRY(...) FAULTLINE_TRY_(FAULTLINE_CONCAT(try_result_, __COUNTER__), __VA_ARGS__)
#define FAULTLINE_TRY_(name, ...)                          \
  __extension__({                                          \
    auto&& name = (__VA_ARGS__);                           \
    if (!name.has_value()) [[unlikely]]                    \
      return ::std::forward<decltype(name)>(name).error(); \
    *::std::forward<decltype(name)>(name);                 \
  })
