# The default cops, changed where the Ruby code of this project has another style.

# The width of the code in the other languages.
Layout/LineLength:
  Max: 140

# Double quotes, as in the other languages.
Style/StringLiterals:
  EnforcedStyle: double_quotes

# No file has this comment, and a literal should behave alike in all files of the gem.
Style/FrozenStringLiteralComment:
  Enabled: false

# The options of a call are keyword arguments, and etcd decides how many there are.
Metrics/ParameterLists:
  CountKeywordArgs: false

# A test or a scenario is a straight list of calls and assertions, and its name says what it shows.
Metrics/AbcSize:
  Exclude: ["test/**/*", "../../tests/**/*"]
Metrics/MethodLength:
  Exclude: ["test/**/*", "../../tests/**/*"]
Style/Documentation:
  Exclude: ["test/**/*", "../../tests/**/*"]

AllCops:
  # The oldest Ruby that the gem supports.
  TargetRubyVersion: 3.0
  # Cops that are not yet among the defaults differ from one version of RuboCop to the next.
  NewCops: disable
  SuggestExtensions: false
