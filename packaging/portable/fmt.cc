// The compiled part of fmt 9, of which Debian has no static archive. Its functions are in
// format-inl.h. The templates below are those that fmt's other headers declare but do not define.
#include <fmt/format-inl.h>

namespace detail = fmt::detail;
namespace dragonbox = fmt::detail::dragonbox;

template std::locale detail::locale_ref::get<std::locale>() const;
template char detail::decimal_point_impl<char>(detail::locale_ref);
template detail::thousands_sep_result<char> detail::thousands_sep_impl<char>(detail::locale_ref);
template dragonbox::decimal_fp<float> dragonbox::to_decimal<float>(float) noexcept;
template dragonbox::decimal_fp<double> dragonbox::to_decimal<double>(double) noexcept;
