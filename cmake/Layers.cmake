# cmake -DTREE=FOLDER -DRULES=FILE -P Layers.cmake: fails if a file of a component includes a header
# of a component that is not among its DEPS, directly or through others.
#
# The compiler cannot check that, because it gets the sources of many components at once. RULES sets
# COMPONENT, its FOLDERS, and the folders that are VISIBLE to it. It is enough to read the direct
# includes: what a visible header includes is visible too.
#
# An include is written as the header lies in the tree, so moving a folder between targets changes
# no source.
#
# An include folder of links for each component would let the compiler check the rules, but not in a
# unit of several components, and error messages would name the links.
cmake_minimum_required(VERSION 4.4)
include(${RULES})
file(REMOVE ${RULES}.checked)

set(findings "")
foreach(folder IN LISTS FOLDERS)
  file(GLOB files RELATIVE ${TREE} ${TREE}/${folder}/*.cc ${TREE}/${folder}/*.h)
  foreach(file IN LISTS files)
    file(STRINGS ${TREE}/${file} lines REGEX "^[ \t]*#[ \t]*include")
    string(REGEX MATCHALL "include[ \t]*[<\"][^>\"]+" headers "${lines}")
    list(TRANSFORM headers REPLACE "^[^<\"]*[<\"]" "")
    foreach(header IN LISTS headers)
      foreach(path IN ITEMS ${folder}/${header} ${header} lib/${header})
        if(NOT EXISTS ${TREE}/${path} OR IS_DIRECTORY ${TREE}/${path})
          continue()
        endif()
        cmake_path(NORMAL_PATH path)
        cmake_path(GET path PARENT_PATH owner)
        if(NOT owner IN_LIST VISIBLE)
          string(APPEND findings "  ${file} includes ${header}\n")
        endif()
        break()
      endforeach()
    endforeach()
  endforeach()
endforeach()

if(findings)
  message(FATAL_ERROR "The component ${COMPONENT} does not depend on these headers:\n${findings}"
    "If docs/internals/architecture.md allows it, add their component to its DEPS.")
endif()
file(TOUCH ${RULES}.checked)
