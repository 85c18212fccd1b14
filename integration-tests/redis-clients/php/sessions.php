<?php
// PHP's own sessions, with the save handler of phpredis and its lock.
declare(strict_types=1);

set_error_handler(fn (int $level, string $message) => throw new ErrorException($message));
ini_set('session.save_handler', 'redis');
ini_set('session.save_path', 'tcp://127.0.0.1:' . getenv('REDIS_PORT'));
ini_set('redis.session.locking_enabled', '1');
ini_set('redis.session.lock_expire', '600');
ini_set('session.use_strict_mode', '1');
ini_set('session.use_cookies', '0');
ini_set('session.cache_limiter', '');
$redis = new Redis();
$redis->connect('127.0.0.1', (int) getenv('REDIS_PORT'));

session_start();
$_SESSION['name'] = 'alice';
$id = session_id();
assert($redis->exists("PHPREDIS_SESSION:{$id}_LOCK") === 1);
session_write_close();
assert($redis->exists("PHPREDIS_SESSION:{$id}_LOCK") === 0);
assert($redis->ttl("PHPREDIS_SESSION:$id") > 0);

$_SESSION = [];
session_id($id);
session_start();
assert($_SESSION === ['name' => 'alice']);
session_destroy();

session_id($id);
session_start();
assert($_SESSION === [] && session_id() !== $id);
session_destroy();
