PRAGMA user_version = 2;
PRAGMA application_id = 0;
BEGIN TRANSACTION;
CREATE TABLE batches (campaign INTEGER, engine TEXT, name TEXT, chunks BLOB);
CREATE TABLE campaigns (id INTEGER PRIMARY KEY, key TEXT UNIQUE, started TEXT,
  scenario TEXT, flags TEXT, project_commit TEXT, subject TEXT, version TEXT, engine TEXT,
  seeds TEXT, state TEXT, stopped TEXT, chunks INTEGER, merged INTEGER DEFAULT 0,
  lost INTEGER DEFAULT 0, ran INTEGER DEFAULT 0, failed INTEGER DEFAULT 0, seconds REAL);
INSERT INTO "campaigns" VALUES(1,NULL,'2027-01-09 22:52','scenario','','','','0.1.0 53df5fa2a54f','','1..1','stopped','reached the limit of 1 failure',0,0,0,0,0,0.0);
CREATE TABLE chunks (campaign INTEGER, number INTEGER, file BLOB,
  PRIMARY KEY (campaign, number));
CREATE TABLE failures (signature TEXT, campaign INTEGER, says TEXT, seeds INTEGER,
  PRIMARY KEY (signature, campaign));
INSERT INTO "failures" VALUES('linearizable-aa868d6b',1,'Not linearizable: client-1 read NOT FOUND from after-turn10 at 19.214s, after the write of "client-1/22" was acknowledged at 11.055s',0);
CREATE TABLE turns (id INTEGER PRIMARY KEY, signature TEXT, campaign INTEGER, kind TEXT);
INSERT INTO "turns" VALUES(1,'linearizable-aa868d6b',1,'found');
COMMIT;
