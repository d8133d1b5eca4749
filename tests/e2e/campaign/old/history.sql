-- A history of format 1, written by rejoin 0.1.0 together with the folders beside this file.
BEGIN TRANSACTION;
CREATE TABLE batches (campaign INTEGER, engine TEXT, name TEXT, chunks BLOB);
CREATE TABLE campaigns (id INTEGER PRIMARY KEY, key TEXT UNIQUE, started TEXT,
  scenario TEXT, flags TEXT, project_commit TEXT, subject TEXT, version TEXT, engine TEXT,
  seeds TEXT, state TEXT, stopped TEXT, chunks INTEGER, merged INTEGER DEFAULT 0,
  lost INTEGER DEFAULT 0, ran INTEGER DEFAULT 0, failed INTEGER DEFAULT 0, seconds REAL);
INSERT INTO "campaigns" VALUES(1,NULL,'2026-12-26 04:52','store','','','','0.1.0 f3c987259f59','','1..1','done','',0,0,0,1,1,6.053507896);
INSERT INTO "campaigns" VALUES(2,NULL,'2026-12-26 04:52','store','','','','0.1.0 f3c987259f59','','1..1','done','',0,0,0,1,0,2.160621145);
INSERT INTO "campaigns" VALUES(3,NULL,'2026-12-26 04:53','store','','','','0.1.0 f3c987259f59','','1..1','done','',0,0,0,1,1,2.050853362);
INSERT INTO "campaigns" VALUES(4,NULL,'2026-12-26 04:53','store','','','','0.1.0 f3c987259f59','','1..1','done','',0,0,0,1,1,2.25919315);
INSERT INTO "campaigns" VALUES(5,NULL,'2026-12-26 04:53','store','','','','0.1.0 f3c987259f59','','1..1','done','',0,0,0,1,0,2.361652528);
INSERT INTO "campaigns" VALUES(6,NULL,'2026-12-26 04:53','store','','','','0.1.0 f3c987259f59','','1..1','done','',0,0,0,1,1,2.672316638);
INSERT INTO "campaigns" VALUES(7,NULL,'2026-12-26 04:53','returns','','','','0.1.0 f3c987259f59','','1..1','done','',0,0,0,1,1,0.15525073);
CREATE TABLE chunks (campaign INTEGER, number INTEGER, file BLOB,
  PRIMARY KEY (campaign, number));
CREATE TABLE failures (signature TEXT, campaign INTEGER, says TEXT, seeds INTEGER,
  PRIMARY KEY (signature, campaign));
INSERT INTO "failures" VALUES('no-stale-read-unbroken-7d8201ed',1,'a read of key-1 through node-1 returned NOT FOUND, but should have seen the write of "client-1/1", which client-1 had acknowledged at 0.003s, before the read was invoked at 1.003s',1);
INSERT INTO "failures" VALUES('programs-behave-unbroken-3fcfeedb',3,'node-1: it ended (exit status 1) (told of a start)',1);
INSERT INTO "failures" VALUES('programs-behave-unbroken-7ce085dc',4,'node-1: it ended (exit status 1) (told of a request)',1);
INSERT INTO "failures" VALUES('no-stale-read-unbroken-7d8201ed',6,'a read of key-1 through node-1 returned NOT FOUND, but should have seen the write of "client-1/1", which client-1 had acknowledged at 0.003s, before the read was invoked at 1.003s',1);
INSERT INTO "failures" VALUES('no-stale-read-restarted-c576ab46',7,'a direct read of key-1 at node-3 returned NOT FOUND, but should have seen the write of "client-1/1", which client-1 had acknowledged at 10.003s, before the read was invoked at 20.003s',1);
INSERT INTO "failures" VALUES('no-stale-read-unbroken-7d8201ed',7,'a read of key-1 through node-1 returned NOT FOUND, but should have seen the write of "client-1/1", which client-1 had acknowledged at 0.003s, before the read was invoked at 1.003s',0);
CREATE TABLE turns (id INTEGER PRIMARY KEY, signature TEXT, campaign INTEGER, kind TEXT);
INSERT INTO "turns" VALUES(1,'no-stale-read-unbroken-7d8201ed',1,'found');
INSERT INTO "turns" VALUES(2,'no-stale-read-unbroken-7d8201ed',2,'fixed');
INSERT INTO "turns" VALUES(3,'programs-behave-unbroken-3fcfeedb',3,'found');
INSERT INTO "turns" VALUES(4,'programs-behave-unbroken-7ce085dc',4,'found');
INSERT INTO "turns" VALUES(5,'programs-behave-unbroken-3fcfeedb',5,'fixed');
INSERT INTO "turns" VALUES(6,'programs-behave-unbroken-7ce085dc',5,'fixed');
INSERT INTO "turns" VALUES(7,'no-stale-read-unbroken-7d8201ed',6,'returned');
INSERT INTO "turns" VALUES(8,'no-stale-read-restarted-c576ab46',7,'found');
COMMIT;
PRAGMA user_version = 1;
