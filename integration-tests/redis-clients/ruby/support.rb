require "active_support"
require "active_support/cache"
require "active_support/core_ext/integer/time"
require "securerandom"

# Rails's cache store would swallow the errors of the server, and give up after a second.
def cache_store
  ActiveSupport::Cache.lookup_store(
    :redis_cache_store,
    url: ENV.fetch("REDIS_URL"), namespace: SecureRandom.hex, expires_in: 1.hour, read_timeout: 60, write_timeout: 60,
    error_handler: ->(exception:, **) { raise exception }
  )
end

def expect(wanted, found)
  raise "expected #{wanted.inspect}, not #{found.inspect}" unless wanted == found
end
