# Rails's cache store with its bulk calls, and the sessions that Rails keeps in it.
require_relative "support"
require "action_dispatch"
require "rack/mock"

cache = cache_store
expect({ book: 2 }, cache.fetch("cart") { { book: 2 } })
expect({ book: 2 }, cache.fetch("cart") { raise "not cached" })
expect false, cache.write("cart", "other", unless_exist: true)
expect 5, cache.increment("views", 5, expires_in: 1.hour)
cache.write_multi({ "a1" => 1, "a2" => 2, "b" => 3 })
expect({ "a1" => 1, "b" => 3 }, cache.read_multi("a1", "b", "absent"))
cache.delete_matched("a*")
expect({ "b" => 3 }, cache.read_multi("a1", "a2", "b"))
cache.clear
expect false, cache.exist?("cart")

pages = lambda do |env|
  request = ActionDispatch::Request.new(env)
  request.session[:name] = "alice" if request.path == "/login"
  request.reset_session if request.path == "/logout"
  [200, {}, [request.session[:name] || "nobody"]]
end
site = Rack::MockRequest.new(ActionDispatch::Cookies.new(ActionDispatch::Session::CacheStore.new(pages, cache: cache)))
cookie = { "HTTP_COOKIE" => site.get("/login")["Set-Cookie"].split(";").first }
expect "alice", site.get("/", cookie.dup).body
site.get("/logout", cookie.dup)
expect "nobody", site.get("/", cookie.dup).body
