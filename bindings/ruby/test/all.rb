# All tests: `ruby test/all.rb`, and by Fiddle `ruby -Ilib -retcd_client/fiddle test/all.rb`.
Dir.glob("*_test.rb", base: __dir__).sort.each { |test| require_relative test }
