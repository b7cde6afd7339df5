# Moves Ruby's objects all the time while other tests run: `ruby -r ./test/compaction test/all.rb`.
GC.auto_compact = true
Thread.new { loop { sleep(1) && GC.verify_compaction_references(toward: :empty) } }

# scripts/check-bindings sets this for this process. The programs that tests start would print it.
ENV.delete("RUBY_GC_HEAP_FREE_SLOTS_MAX_RATIO")
