# A throttle of Rack::Attack, with its counters in Rails's cache store.
require_relative "support"
require "rack/attack"
require "rack/mock"

Rack::Attack.cache.store = cache_store
# Periods count from 1970, so none of this length ends during the test.
Rack::Attack.throttle("requests", limit: 3, period: Time.now.to_i + 3600) { "alice" }
site = Rack::MockRequest.new(Rack::Attack.new(->(_) { [200, {}, ["welcome"]] }))

expect [200, 200, 200, 429], Array.new(4) { site.get("/").status }
