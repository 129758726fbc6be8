faultline_component(page reports/page COLD DEPS reports checkers base PRIVATE_LIBS nlohmann_json::nlohmann_json fmt::fmt)

include(Embed)
find_file(FAULTLINE_DYGRAPHS dygraph.min.js PATHS /usr/share/javascript/dygraphs REQUIRED
  DOC "The charting library: Debian's libjs-dygraphs, or dist/dygraph.min.js of dygraphs 2")
faultline_embed(faultline_page reports/page/assets.h faultline::reports::assets
  report_html=web/report.html
  index_html=web/index.html
  styles=web/page.css,web/charts.css
  script=web/common.js,web/time_scale.js,web/drawing.js,web/diagram.js,web/replicas.js,web/lifetimes.js,web/plots.js,web/main.js
  dygraphs=${FAULTLINE_DYGRAPHS})
