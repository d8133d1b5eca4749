-- The SQL for sql_driver.py: one statement for each operation, and for each function of a model.

-- name: read
SELECT v FROM kv WHERE k = {key}::text;

-- name: write
INSERT INTO kv (k, v) VALUES ({key}, {value}) ON CONFLICT (k) DO UPDATE SET v = excluded.v;

-- name: delete
DELETE FROM kv WHERE k = {key}::text;

-- name: list-append.read
SELECT list FROM kv WHERE k = {key}::text;

-- name: list-append.append
INSERT INTO kv (k, list) VALUES ({key}, ARRAY[{value}::bigint])
  ON CONFLICT (k) DO UPDATE SET list = kv.list || excluded.list;
