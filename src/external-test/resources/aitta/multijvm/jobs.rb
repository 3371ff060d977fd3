# Sidekiq jobs. Given a number, this script enqueues that many jobs, some with a delay.
# The Sidekiq worker also loads this file to run the jobs.
# Each job prints a line. Payloads are 2 to 50 kB, and every seventh job fails on its first attempt.
require 'sidekiq'

Redis.silence_deprecations = true

redis = { url: ENV.fetch('REDIS_URL') }
Sidekiq.configure_client { |config| config.redis = redis }
Sidekiq.configure_server do |config|
  config.redis = redis
  config.options[:poll_interval_average] = 1
end

def payload_of(number)
  'x' * (number % 50 == 0 ? 50_000 : 2_000) + number.to_s
end

class Noting
  include Sidekiq::Worker
  sidekiq_retry_in { 1 }

  def perform(number, payload)
    raise 'damaged payload' unless payload == payload_of(number)
    raise 'first attempt' if number % 7 == 0 && Sidekiq.redis { |redis| redis.incr("attempts:#{jid}") } == 1

    $stdout.syswrite("done #{number}\n")
  end
end

ARGV.first.to_i.times do |number|
  job = [number, payload_of(number)]
  number % 10 == 0 ? Noting.perform_in(1 + number / 10 % 5, *job) : Noting.perform_async(*job)
  puts "sent #{number}"
  $stdout.flush
  sleep 0.01
rescue StandardError # Errors are expected while the node is down.
  sleep 0.1
  retry
end if $PROGRAM_NAME == __FILE__
