<?php
// Laravel's cache, locks, rate limiter and sessions on phpredis, with the databases of its default configuration.
declare(strict_types=1);

use Illuminate\Cache\{RateLimiter, RedisStore, Repository};
use Illuminate\Container\Container;
use Illuminate\Redis\RedisManager;
use Illuminate\Session\{CacheBasedSessionHandler, Store};

error_reporting(E_ALL & ~E_DEPRECATED);
foreach (['Cache', 'Container', 'Redis', 'Session'] as $component) {
    require_once "Illuminate/$component/autoload.php";
}

$server = ['host' => '127.0.0.1', 'port' => (int) getenv('REDIS_PORT')];
$redis = new RedisManager(new Container(), 'phpredis', ['default' => $server + ['database' => 0], 'cache' => $server + ['database' => 1]]);
$cache = new Repository(new RedisStore($redis, 'shop', 'cache'));
assert($cache->flush());

assert($cache->remember('cart', 3600, fn () => ['book' => 2]) === ['book' => 2]);
assert($cache->get('cart') === ['book' => 2]);
assert($redis->connection('default')->exists('shop:cart') === 0);
assert($cache->add('once', 'first', 3600) && !$cache->add('once', 'second', 3600));
assert($cache->increment('views', 5) === 5);
assert($cache->putMany(['a' => 'x', 'b' => 'y'], 3600));
assert($cache->many(['a', 'b', 'absent']) === ['a' => 'x', 'b' => 'y', 'absent' => null]);
assert($cache->forget('a') && !$cache->has('a'));

$lock = $cache->lock('report', 3600);
assert($lock->get() && !$cache->lock('report', 3600)->get());
assert(!$cache->lock('report', 3600)->release() && $lock->release());
assert($cache->lock('report', 3600)->get());

$limiter = new RateLimiter($cache);
assert(array_map(fn () => $limiter->attempt('alice', 3, fn () => true, 3600), range(1, 4)) === [true, true, true, false]);

function session(RedisManager $redis, ?string $id = null): Store
{
    $session = new Store('shop', new CacheBasedSessionHandler(new Repository(new RedisStore($redis, 'shop')), 120), $id);
    $session->start();
    return $session;
}

$login = session($redis);
$login->put('name', 'alice');
$login->save();
assert(session($redis, $login->getId())->get('name') === 'alice');
session($redis, $login->getId())->invalidate();
assert(session($redis, $login->getId())->get('name') === null);
