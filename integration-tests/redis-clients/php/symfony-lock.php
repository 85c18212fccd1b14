<?php
// Symfony's exclusive and shared locks, which keep their holders in one sorted set.
declare(strict_types=1);

use Symfony\Component\Lock\LockFactory;
use Symfony\Component\Lock\Store\RedisStore;

require_once 'Symfony/Component/Lock/autoload.php';

$redis = new Redis();
$redis->connect('127.0.0.1', (int) getenv('REDIS_PORT'));
$factory = new LockFactory(new RedisStore($redis, 3600));
$name = bin2hex(random_bytes(8));
[$first, $second, $third] = array_map(fn () => $factory->createLock($name, 3600), range(1, 3));

assert($first->acquire() && $first->isAcquired());
assert(!$second->acquire() && !$second->acquireRead());
$first->refresh(3 * 3600);
assert($redis->ttl($name) > 2 * 3600);
$first->release();
assert($redis->exists($name) === 0);

assert($first->acquireRead() && $second->acquireRead() && !$third->acquire());
$first->release();
assert(!$third->acquire());
$second->release();
assert($third->acquire());
