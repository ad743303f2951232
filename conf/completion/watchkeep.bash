# Completion for watchkeep: the program supplies the candidates.
_watchkeep() {
  mapfile -t COMPREPLY < <(watchkeep complete -- "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null | cut -f 1)
}
complete -o default -F _watchkeep watchkeep
