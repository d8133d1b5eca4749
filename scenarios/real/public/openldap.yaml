# yaml-language-server: $schema=../../schema.json
# Three providers of OpenLDAP 2.5. After a kill, a provider may not pass on its latest changes until it
# gets another write: see the incident lone-restart. `checkpoint: "syncprov-checkpoint 1 1"` cures that.
# Install: sudo apt-get install slapd ldap-utils
format: 1
extends: builtin:servers/eventual.yaml
cluster:
  nodes: 3
  system:
    settings: { root: /., checkpoint: "#", login: "-x -H ldap://localhost -D cn=admin,o=test -w secret" }
    environment: "PATH={root}/usr/sbin:{root}/usr/bin:/usr/bin LD_LIBRARY_PATH={root}/usr/lib/x86_64-linux-gnu"
    program: "slapd -d none -f /etc/slapd.conf"
    files:
      /etc/slapd.conf:
        text: |
          include {root}/etc/ldap/schema/core.schema
          modulepath {root}/usr/lib/ldap
          moduleload back_mdb.so
          moduleload syncprov.so
          serverID {number}
          database mdb
          maxsize 104857600
          directory {data}
          suffix o=test
          rootdn cn=admin,o=test
          rootpw secret
          index objectClass,entryCSN,entryUUID eq
          {others|syncrepl rid={number} provider=ldap://{address} searchbase=o=test bindmethod=simple binddn=cn=admin,o=test credentials=secret type=refreshOnly interval=00:00:00:10 retry="5 +" timeout=1|\n}
          multiprovider true
          overlay syncprov
          {checkpoint}
      /etc/base.ldif: { text: "dn: o=test\nobjectClass: organization\n" }
    ready: ":389"
    # LDAP has no request that either creates or replaces an entry.
    write: { run: "sh openldap-write.sh {key} {value} {login}" }
    read:
      run: "ldapsearch {login} -LLL -o ldif-wrap=no -s base -b cn={key},o=test description"
      output: "^description: (.*)$"
      null-if: 32
    remove: { run: "ldapdelete {login} cn={key},o=test", null-if: 32 }
  setup:
    - { on: node-1, run: "ldapadd {login} -f /etc/base.ldif" }
    - { on: nodes, run: "ldapsearch {login} -s base -b o=test", retries: 30 }
nemesis:
  tolerates: [kills, cluster-kills, power-loss, cluster-power-loss, stops, pauses, partitions, splits]
incidents: standard
