# Four workers increment a counter in the Rails cache until standard input closes.
# The script prints a line for each acknowledged increment, and finally the number of attempts.
require 'active_support'

cache = ActiveSupport::Cache::RedisCacheStore.new(url: ENV.fetch('REDIS_URL'))
over = false
workers = Array.new(4) do
  Thread.new do
    tried = 0
    until over
      tried += 1
      puts 'added' if cache.increment(ARGV.first) # A failed increment may still have been applied.
      sleep 0.01
    end
    tried
  end
end
$stdout.sync = true
$stdin.read
over = true
puts "tried #{workers.sum(&:value)}"
