# Completion for watchkeep: the program supplies the candidates.
function __watchkeep_next
    set -l words (commandline -opc) (commandline -ct)
    watchkeep complete -- $words[2..] 2>/dev/null
end
complete -c watchkeep -n 'test -n "$(__watchkeep_next)"' -f -a '(__watchkeep_next)'
