# The program writes its own completion, which therefore always fits its options.
etcdc generate fish | source
# That one knows only two levels of commands.
complete --command etcdc --condition '__fish_seen_subcommand_from snapshot; and __fish_seen_subcommand_from save' --force-files
