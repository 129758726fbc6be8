# faultline_component(NAME [SUBFOLDERS folder...] [COLD [pattern...]] [WARM [folder...]]
#                     [HOT pattern...] [ALONE pattern...] [DEPS component...] [LIBS target...]
#                     [PRIVATE_LIBS target...])
#
# Declares this folder as a component, which others link as faultline::NAME. What it may include is
# decided here and nowhere else, and the build fails on any other include (Layers.cmake).
#
#   SUBFOLDERS    those that make up the component, if it is not just this folder, which is "."
#   COLD          the sources that are compiled without optimisation (Compile.cmake): those that
#                 match a pattern such as "explain/*.cc", or all of them if there is no pattern
#   WARM          the SUBFOLDERS that only the full build optimises, because a simulation spends
#                 next to no time in them, or all of them if none is named
#   HOT           the exceptions to COLD and WARM, which every build optimises
#   ALONE         the sources that never share a unit with others
#   DEPS          components whose headers it may include (they are public: dependants see them too)
#   LIBS          outside libraries that its headers use
#   PRIVATE_LIBS  outside libraries that only its sources use
function(faultline_component NAME)
  cmake_parse_arguments(ARG "" "" "SUBFOLDERS;COLD;WARM;HOT;ALONE;DEPS;LIBS;PRIVATE_LIBS" ${ARGN})
  if(NOT ARG_SUBFOLDERS)
    set(ARG_SUBFOLDERS .)
  endif()
  if(WARM IN_LIST ARG_KEYWORDS_MISSING_VALUES)
    set(ARG_WARM ${ARG_SUBFOLDERS})
  endif()
  foreach(subfolder IN LISTS ARG_WARM)
    if(NOT subfolder IN_LIST ARG_SUBFOLDERS)
      message(FATAL_ERROR "WARM takes folders, and \"${subfolder}\" is not in the SUBFOLDERS of "
        "${NAME}. Move the sources that it should match into a folder of their own.")
    endif()
  endforeach()

  foreach(name files folders unoptimised cold)
    set(${name} "")
  endforeach()
  foreach(subfolder IN LISTS ARG_SUBFOLDERS)
    get_filename_component(folder ${subfolder} ABSOLUTE)
    file(GLOB found CONFIGURE_DEPENDS ${folder}/*.cc ${folder}/*.h)
    list(APPEND files ${found})
    if(FAULTLINE_LIGHT AND subfolder IN_LIST ARG_WARM)
      list(APPEND unoptimised ${found})
    endif()
    file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${folder})
    list(APPEND folders ${folder})
  endforeach()
  list(FILTER files EXCLUDE REGEX "/cli/main\\.cc$")  # Program.cmake chooses one of them.

  set(hot ${files})
  list(FILTER hot INCLUDE REGEX "\\.cc$")
  set(matching "")
  if(COLD IN_LIST ARG_KEYWORDS_MISSING_VALUES)
    set(matching ${hot})
  elseif(ARG_COLD)
    file(GLOB matching ${ARG_COLD})
  endif()
  foreach(source IN LISTS matching unoptimised)
    if(source IN_LIST hot)
      list(APPEND cold ${source})
    endif()
  endforeach()
  foreach(pattern IN LISTS ARG_HOT)
    file(GLOB exceptions ${pattern})
    if(NOT exceptions)  # After a rename, nothing else would tell why runs have become slow.
      message(FATAL_ERROR "The HOT pattern \"${pattern}\" of ${NAME} matches no source. Name the "
        "source that has its code now.")
    endif()
    list(REMOVE_ITEM cold ${exceptions})
  endforeach()
  list(REMOVE_ITEM hot "" ${cold})
  if(ARG_ALONE)
    file(GLOB alone ${ARG_ALONE})
    faultline_source_properties("${alone}" SKIP_UNITY_BUILD_INCLUSION ON)
  endif()

  list(GET folders 0 first)
  faultline_row_of(library ${NAME} ${first} ${FAULTLINE_LARGE_LIBRARIES})
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_COMPONENTS ${NAME})
  set_property(GLOBAL PROPERTY FAULTLINE_component_${NAME}_LIBRARY ${library})
  faultline_remember(component_${NAME} FOLDERS ${folders})
  faultline_remember(component_${NAME} FILES ${files})
  faultline_remember(component_${NAME} DEPS ${ARG_DEPS})
  faultline_remember(${library} COMPONENTS ${NAME})
  faultline_remember(${library} FOLDERS ${folders})
  faultline_remember(${library} HOT ${hot})
  faultline_remember(${library} COLD ${cold})
  foreach(key DEPS LIBS PRIVATE_LIBS)
    faultline_remember(${library} ${key} ${ARG_${key}})
  endforeach()
endfunction()

function(faultline_remember OWNER KEY)
  set_property(GLOBAL APPEND PROPERTY FAULTLINE_${OWNER}_${KEY} ${ARGN})
endfunction()

# Sets a variable for each of the keys in ARGN.
function(faultline_recall OWNER)
  foreach(key IN LISTS ARGN)
    get_property(value GLOBAL PROPERTY FAULTLINE_${OWNER}_${key})
    list(REMOVE_DUPLICATES value)
    set(${key} "${value}" PARENT_SCOPE)
  endforeach()
endfunction()

# The libraries are targets of the top folder, so that is where their sources have properties.
function(faultline_source_properties SOURCES)
  set_source_files_properties(${SOURCES} DIRECTORY ${PROJECT_SOURCE_DIR} PROPERTIES ${ARGN})
endfunction()

# Adds each folder with a CMakeLists.txt below those in ARGN. So no list has to name a component.
function(faultline_add_folders)
  list(TRANSFORM ARGN APPEND /CMakeLists.txt)
  foreach(pattern IN LISTS ARGN)
    file(GLOB_RECURSE lists CONFIGURE_DEPENDS ${pattern})
    foreach(list IN LISTS lists)
      get_filename_component(folder ${list} DIRECTORY)
      add_subdirectory(${folder})
    endforeach()
  endforeach()
endfunction()

# Makes the libraries of all components that were declared.
function(faultline_add_libraries)
  set(libraries "")
  set(prepared "")
  if(FAULTLINE_UNITS STREQUAL "large")
    list(TRANSFORM FAULTLINE_LARGE_LIBRARIES REPLACE "=.*" "" OUTPUT_VARIABLE libraries)
  endif()
  get_property(components GLOBAL PROPERTY FAULTLINE_COMPONENTS)
  foreach(component IN LISTS components)
    faultline_recall(component_${component} LIBRARY)
    list(APPEND libraries ${LIBRARY})
    faultline_check_layers(prepared ${component})
    faultline_generate_constants(prepared ${component})
  endforeach()
  list(REMOVE_DUPLICATES libraries)
  # Ninja starts what is ready in the order of the targets. These quick steps come first, so that
  # the largest units are ready at once.
  add_custom_target(faultline_prepare DEPENDS ${prepared})

  foreach(library IN LISTS libraries)
    faultline_recall(${library} COMPONENTS)
    if(COMPONENTS)
      faultline_add_library(${library})
      set_property(GLOBAL APPEND PROPERTY FAULTLINE_LIBRARIES ${library})
    endif()
  endforeach()
endfunction()

function(faultline_add_library NAME)
  faultline_recall(${NAME} COMPONENTS FOLDERS HOT COLD DEPS LIBS PRIVATE_LIBS)
  set(target faultline_${NAME})
  set(scope PUBLIC)
  if(HOT OR COLD)
    add_library(${target} STATIC EXCLUDE_FROM_ALL)
    faultline_add_sources(${target} "${HOT}" "${COLD}" cold)
    target_link_libraries(${target} PRIVATE ${PRIVATE_LIBS})
    if(TARGET ${target}_cold)  # This makes their headers system headers there too.
      target_link_libraries(${target}_cold PRIVATE ${PRIVATE_LIBS})
    endif()
    add_dependencies(${target} faultline_prepare)
  else()
    add_library(${target} INTERFACE)
    set(scope INTERFACE)
  endif()
  # Of the copies of an inline function or a template the linker keeps the first. Link options come
  # before all objects, so an optimised copy always wins over one from cold code or from a test.
  if(HOT)
    target_link_options(${target} INTERFACE $<TARGET_OBJECTS:${target}>)
  endif()
  # The servers can destroy bytes only through runtime/erase.h.
  if(scope STREQUAL "PUBLIC" AND FOLDERS MATCHES "^(broker|zookeeper|lib/quorum)/|^lib/health;")
    target_compile_definitions(${target} PRIVATE FAULTLINE_SERVER_CODE)
  endif()

  list(REMOVE_ITEM DEPS ${COMPONENTS})
  list(TRANSFORM DEPS PREPEND faultline::)
  target_link_libraries(${target} ${scope} faultline_headers ${DEPS} ${LIBS})
  # A static library needs no other one to be built, so all of them can be compiled side by side.
  set_target_properties(${target} PROPERTIES OPTIMIZE_DEPENDENCIES ON)
  foreach(component IN LISTS COMPONENTS)
    add_library(faultline::${component} ALIAS ${target})
  endforeach()
endfunction()

# Adds sources of two kinds to a target: HOT ones, and OTHERS of KIND, which is cold or test.
function(faultline_add_sources TARGET HOT OTHERS KIND)
  if(NOT HOT)
    target_sources(${TARGET} PRIVATE ${OTHERS})
    faultline_compile(${TARGET} ${KIND})
    return()
  endif()
  target_sources(${TARGET} PRIVATE ${HOT})
  faultline_compile(${TARGET} hot)
  if(OTHERS)
    add_library(${TARGET}_cold OBJECT EXCLUDE_FROM_ALL ${OTHERS})
    add_dependencies(${TARGET}_cold faultline_prepare)
    faultline_compile(${TARGET}_cold ${KIND})
    target_include_directories(${TARGET}_cold
      PRIVATE $<TARGET_PROPERTY:${TARGET},INCLUDE_DIRECTORIES>)
    target_compile_definitions(${TARGET}_cold
      PRIVATE $<TARGET_PROPERTY:${TARGET},COMPILE_DEFINITIONS>)
    target_sources(${TARGET} PRIVATE $<TARGET_OBJECTS:${TARGET}_cold>)
  endif()
endfunction()

# Sets RESULT to the folders of COMPONENT and of all that it depends on.
function(faultline_visible_folders RESULT COMPONENT)
  get_property(visible GLOBAL PROPERTY FAULTLINE_component_${COMPONENT}_VISIBLE)
  if(NOT visible)
    faultline_recall(component_${COMPONENT} FOLDERS DEPS)
    if(NOT FOLDERS OR COMPONENT IN_LIST path)
      list(JOIN path " -> " path)
      message(FATAL_ERROR "DEPS name no component, or form a cycle: ${path} -> ${COMPONENT}")
    endif()
    list(APPEND path ${COMPONENT})
    set(visible ${FOLDERS})
    foreach(dep IN LISTS DEPS)
      faultline_visible_folders(inner ${dep})
      list(APPEND visible ${inner})
    endforeach()
    list(REMOVE_DUPLICATES visible)
    faultline_remember(component_${COMPONENT} VISIBLE ${visible})
  endif()
  set(${RESULT} ${visible} PARENT_SCOPE)
endfunction()

# Appends to OUTPUTS a file that is made only if COMPONENT includes nothing that it may not.
function(faultline_check_layers OUTPUTS COMPONENT)
  faultline_recall(component_${COMPONENT} FOLDERS FILES)
  faultline_visible_folders(visible ${COMPONENT})
  set(rules ${PROJECT_BINARY_DIR}/layers/${COMPONENT}.cmake)
  file(CONFIGURE OUTPUT ${rules} CONTENT
    "set(COMPONENT @COMPONENT@)\nset(FOLDERS @FOLDERS@)\nset(VISIBLE @visible@)\n" @ONLY)
  set(script ${PROJECT_SOURCE_DIR}/cmake/Layers.cmake)
  add_custom_command(OUTPUT ${rules}.checked DEPENDS ${FILES} ${rules} ${script} VERBATIM
    COMMENT "Checking the includes of ${COMPONENT}"
    COMMAND ${CMAKE_COMMAND} -DTREE=${PROJECT_SOURCE_DIR} -DRULES=${rules} -P ${script})
  set(${OUTPUTS} ${${OUTPUTS}} ${rules}.checked PARENT_SCOPE)
endfunction()
