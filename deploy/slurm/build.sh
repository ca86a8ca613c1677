#!/bin/sh
# Builds the files of clusteros-slurm in ./files, from the Debian source packages slurm-wlm and pmix and the patches in this folder.
# Run it as root on Debian 11 with the packages that README.md names. The argument is the architecture, such as amd64.
# shellcheck disable=SC2155,SC2016 # nproc does not fail, and mysql_config expands its own $1
set -eu

private=/usr/lib/clusteros-slurm
files=$PWD/files
eval "$(dpkg-architecture --host-arch "$1" --print-set)"
triplet=$DEB_HOST_GNU_TYPE
# SLURM's plugins use symbols of the daemon that loads them, so they cannot be bound at once. Debian does the same.
eval "$(DEB_BUILD_MAINT_OPTIONS=hardening=+all,-bindnow DEB_CFLAGS_MAINT_STRIP=-g dpkg-buildflags --export=sh)"
export MAKEFLAGS="-j$(nproc)" PKG_CONFIG_LIBDIR="/usr/lib/$triplet/pkgconfig:/usr/share/pkgconfig"
common="--build=$DEB_BUILD_GNU_TYPE --host=$triplet --disable-static --disable-dependency-tracking"

dpkg-source --no-check --extract slurm-wlm_*.dsc slurm
(cd slurm && sh ../apply-patches.sh ../*.patch)

# PMIx keeps its soname while its interface changes, so SLURM's plugin hangs with the library of another release.
dpkg-source --no-check --extract pmix_*.dsc pmix
# shellcheck disable=SC2086
(cd pmix && ./autogen.pl --force &&
  ./configure $common --prefix=$private/pmix --disable-sphinx --disable-pmix-binaries --without-munge &&
  make -C include install && make -C src install)

# mariadb_config is a program of the other architecture in a cross build.
mkdir -p tools
printf '#!/bin/sh\ncase $1 in --version) echo 10.5.0 ;; --include) pkg-config --cflags mariadb ;; *) pkg-config --libs mariadb ;; esac\n' >tools/mysql_config
chmod +x tools/mysql_config

tools=$PWD/tools
cd slurm
# shellcheck disable=SC2086
./configure $common --prefix=/usr --libdir=$private --sysconfdir=/etc/slurm --disable-debug --disable-sview --disable-slurmrestd \
  --without-readline --with-hdf5=no --enable-cgroupv2 --with-lua --with-json --with-hwloc --with-pmix=$private/pmix \
  --with-mysql_config="$tools" SUCMD=/bin/su SLEEP_CMD=/bin/sleep
make -C src
make -C src install DESTDIR="$files"

install -D -m 644 -t "$files/usr/share/man/man1" doc/man/man1/*.1
install -D -m 644 -t "$files/usr/share/man/man5" doc/man/man5/*.5
install -D -m 644 -t "$files/usr/share/man/man8" doc/man/man8/*.8
install -D -m 644 contribs/slurm_completion_help/slurm_completion.sh "$files/usr/share/bash-completion/completions/sbatch"
mkdir -p "$files$private/pmix"
cp -a $private/pmix/lib $private/pmix/share "$files$private/pmix"
cat debian/copyright ../pmix/debian/copyright | install -D -m 644 /dev/stdin "$files/usr/share/doc/clusteros-slurm/copyright"
find "$files" \( -name '*.la' -o -name '*.pc' -o -name '*.a' \) -delete
find "$files/usr/bin" "$files/usr/sbin" "$files$private" -type f -perm -u+x -exec "$triplet-strip" --strip-unneeded {} +
gzip -9nr "$files/usr/share/man"
