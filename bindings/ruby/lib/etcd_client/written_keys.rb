module EtcdClient
  # What an error of KV#put_many says about the caller's keys. After any other call, the three Arrays are empty.
  module WrittenKeys
    # The keys that were written, from the start of the list.
    def written = @written || []

    # The keys after those, which may have been written.
    def maybe_written = @maybe_written || []

    # The other keys.
    def not_written = @not_written || []

    # Returns the error with its three Arrays. One that is no Error is about an argument, and comes before anything is sent.
    def self.add(error, keys)
      error.extend(self) unless error.is_a?(self)
      error.tap { error.send(:divide, keys) }
    end

    private

    def divide(keys)
      certain, maybe = @written_counts || [0, 0]
      # After a panic the library knows only the outcome.
      maybe = keys.size if @outcome && @outcome != :not_applied && (certain + maybe).zero?
      @written = keys.take(certain)
      @maybe_written = keys[certain, maybe]
      @not_written = keys.drop(certain + maybe)
    end
  end
end
