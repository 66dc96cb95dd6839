#!/usr/bin/env bash
# Runs pg_dump with these arguments on the database that the settings of a center name. See docs/center/production.md
#
# pg_dump refuses the parameters of the JDBC driver. Those for the address, the login and TLS become variables of libpq, which keeps
# passwords off the command line; the others only tune the driver, and are left out.

set -euo pipefail

die() {
  echo "DISPATCH_STORE_URL: $1" >&2
  exit 1
}

decode() {
  local text=${1//\\/\\\\}
  text=${text//+/ }
  printf %b "${text//%/\\x}"
}

url=${DISPATCH_STORE_URL:-${SPRING_DATASOURCE_URL-}}
[[ $url =~ ^jdbc:postgresql:(//([^/?]*)/?|/)?([^?]*)\??(.*)$ ]] || die 'must be a URL such as jdbc:postgresql://host:5432/database'
IFS=, read -ra addresses <<<"${BASH_REMATCH[2]:-localhost}"
PGDATABASE=$(decode "${BASH_REMATCH[3]}")
IFS='&' read -ra parameters <<<"${BASH_REMATCH[4]}"

hosts='' ports=''
for address in "${addresses[@]}"; do
  port=5432
  if [[ $address =~ :([0-9]+)$ ]]; then port=${BASH_REMATCH[1]} address=${address%:*}; fi
  address=${address//[][]/}
  hosts+=,${address:-localhost} ports+=,$port
done
# Of several hosts, centers use the primary
export PGHOST=${hosts#,} PGPORT=${ports#,} PGDATABASE PGTARGETSESSIONATTRS=primary PGCONNECT_TIMEOUT=5

schemas='' ssl='' factory='' key='' key_password=''
for parameter in "${parameters[@]}"; do
  name=${parameter%%=*} value=''
  if [[ $parameter == *=* ]]; then value=$(decode "${parameter#*=}"); fi
  case $name in
    host | port | user | password | service | options | sslcert | sslrootcert) export "PG${name^^}=$value" ;;
    sslmode | sslNegotiation | channelBinding | requireAuth) export "PG${name^^}=${value,,}" ;;
    gssEncMode) value=${value,,} && export PGGSSENCMODE=${value/allow/prefer} ;;
    PGHOST | PGPORT) export "$name=$value" ;;
    dbname | PGDBNAME) PGDATABASE=$value ;;
    connectTimeout) PGCONNECT_TIMEOUT=$value ;;
    currentSchema) schemas=$value ;;
    ssl) ssl=${value:-true} ;;
    sslfactory) factory=$value ;;
    sslkey) key=$value ;;
    sslpassword) key_password=$value ;;
  esac
done
user=${DISPATCH_STORE_USERNAME-${SPRING_DATASOURCE_USERNAME-}}
password=${DISPATCH_STORE_PASSWORD-${SPRING_DATASOURCE_PASSWORD-}}
if [ -n "$user" ]; then export PGUSER=$user; fi
if [ -n "$password" ]; then export PGPASSWORD=$password; fi

if [ "${ssl,,}" = true ]; then export PGSSLMODE=${PGSSLMODE:-verify-full}; fi
case ${factory#org.postgresql.ssl.} in
  '' | LibPQFactory | jdbc4.LibPQFactory) ;;
  NonValidatingFactory)
    unset PGSSLROOTCERT
    if [[ ${PGSSLMODE-} == verify-* ]]; then PGSSLMODE=require; fi
    ;;
  # Debian fills the trust store of Java from this file. With a root certificate, libpq verifies the server in every mode
  DefaultJavaSSLFactory) export PGSSLROOTCERT=/etc/ssl/certs/ca-certificates.crt ;;
  *) die "pg_dump cannot verify the server by sslfactory=$factory; use sslmode=verify-full and sslrootcert" ;;
esac

# libpq reads no PKCS #12, and has no variable for the password of a key
if [ -n "$key" ]; then
  PGSSLKEY=$(mktemp)
  export PGSSLKEY
  trap 'rm "$PGSSLKEY"' EXIT
  case $key in
    *.p12 | *.pfx) convert=(pkcs12 -nodes) && export PGSSLCERT=$PGSSLKEY ;;
    *) convert=(pkey) ;;
  esac
  KEY_PASSWORD=$key_password openssl "${convert[@]}" -in "$key" -passin env:KEY_PASSWORD -out "$PGSSLKEY"
fi

# Other schemas belong to other programs: this user may not read them, and a restore must not take them back in time
if [ -n "$schemas" ]; then
  schema=$(
    psql -XAtqw -v ON_ERROR_STOP=1 -v "schemas=$schemas" <<'END'
BEGIN;
SELECT set_config('search_path', :'schemas', true) \gset
SELECT coalesce(
  (SELECT nspname FROM pg_namespace n JOIN pg_class c ON c.relnamespace = n.oid WHERE c.oid = to_regclass('heroes')),
  current_schema());
END
  )
  [ -n "$schema" ] || die "currentSchema=$schemas does not exist, or this user may not use it"
  set -- "--schema=\"${schema//\"/\"\"}\"" "$@"
fi

pg_dump --no-password "$@"
