BEGIN TRANSACTION;
CREATE TABLE batches (campaign INTEGER, engine TEXT, name TEXT, chunks BLOB);
CREATE TABLE campaigns (id INTEGER PRIMARY KEY, key TEXT UNIQUE, started TEXT,
  scenario TEXT, flags TEXT, project_commit TEXT, subject TEXT, version TEXT, engine TEXT,
  seeds TEXT, state TEXT, stopped TEXT, chunks INTEGER, merged INTEGER DEFAULT 0,
  lost INTEGER DEFAULT 0, ran INTEGER DEFAULT 0, failed INTEGER DEFAULT 0, seconds REAL);
INSERT INTO "campaigns" VALUES(1,NULL,'2026-12-29 01:14','store','','','','0.1.0 71a3cc35a4de','','1..1000','stopped','reached the limit of 1 failure',0,0,0,2,1,2.222190701);
CREATE TABLE chunks (campaign INTEGER, number INTEGER, file BLOB,
  PRIMARY KEY (campaign, number));
CREATE TABLE failures (signature TEXT, campaign INTEGER, says TEXT, seeds INTEGER,
  PRIMARY KEY (signature, campaign));
INSERT INTO "failures" VALUES('linearizable-f7de094b',1,'Not linearizable: client-3 read "client-1/20" from key-1 at 4.241s, after the write of "client-2/50" was acknowledged at 3.764s',1);
CREATE TABLE turns (id INTEGER PRIMARY KEY, signature TEXT, campaign INTEGER, kind TEXT);
INSERT INTO "turns" VALUES(1,'linearizable-f7de094b',1,'found');
COMMIT;
PRAGMA user_version = 2;
