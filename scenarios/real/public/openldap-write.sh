#!/bin/sh
# openldap-write.sh KEY VALUE OPTION...: replaces the entry's description, or creates the entry.
entry="dn: cn=$1,o=test" value="description: $2"
shift 2
printf '%s\n' "$entry" 'changetype: modify' 'replace: description' "$value" | ldapmodify "$@"
status=$?
[ $status -eq 32 ] || exit $status # 32 is noSuchObject.
printf '%s\n' "$entry" 'objectClass: device' "$value" | ldapadd "$@"
