faultline_component(html
  SUBFOLDERS . details
  COLD
  HOT diagram_json.cc markup.cc thinned_states.cc details/*.cc
  DEPS reports checkers base
  PRIVATE_LIBS nlohmann_json::nlohmann_json fmt::fmt)

if(plots IN_LIST FAULTLINE_WITH)
  set(dygraphs ${FAULTLINE_DYGRAPHS})
endif()
set(scripts common labels names address items time_field time_scale drawing diagram replicas
  timeline_axis lifetimes group transactions cycle plots moment player_nodes player_logs player
  pinned lookup main)
list(TRANSFORM scripts REPLACE "(.+)" "web/\\1.js")
list(JOIN scripts , scripts)
faultline_embed_constants(html reports/html/assets.h faultline::reports::assets
  report_html=web/report.html
  index_html=web/index.html
  assessment_html=web/assessment.html
  styles=web/report.css,web/charts.css
  script=${scripts}
  dygraphs=${dygraphs})
