# RubyGems runs this and then `make install`, which puts the library and etcdc into the gem. mkmf is not used, because it
# needs Ruby's headers and a compiler even for a prebuilt library.
require "rbconfig"

File.write("Makefile", <<~MAKEFILE)
  sitearchdir = #{RbConfig::CONFIG.fetch("sitearchdir")}

  all clean:

  install:
  \t"#{RbConfig.ruby}" -r ./native_files -e 'NativeFiles.build(ARGV[0])' "$(DESTDIR)$(sitearchdir)"
MAKEFILE
