# Completion for fish. The program knows its commands (cli/reference/completion.h); where it offers
# nothing, fish offers files.
function __faultline_complete
    set -l words (commandline --current-process --cut-at-cursor --tokenize)
    set -l begun (commandline --current-token --cut-at-cursor)
    $words[1] complete "$words $begun" 2>/dev/null | string match --entire --regex .
end
complete --command faultline --condition '__faultline_complete >/dev/null' \
    --no-files --arguments '(__faultline_complete)'
