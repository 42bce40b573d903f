# Shared by `check` and `check-browser`. Source it from this directory.
. ../../.ci/tools.sh
require node npm

# Uses tsc, esbuild and biome from the PATH, or else installs them: from conda-forge with micromamba, or from npm.
typescript=$tools/typescript
PATH=$PATH:$typescript/bin:$typescript/node_modules/.bin
if ! type tsc esbuild biome >/dev/null 2>&1; then
  if command -v micromamba >/dev/null; then
    micromamba create -y -q -p "$typescript" -c conda-forge typescript=5.9.3 esbuild=0.28.0 biome=2.4.10
  else
    npm install --silent --prefix "$typescript" typescript@5.9.3 esbuild@0.28.0 @biomejs/biome@2.4.10
  fi
fi
# The tsc of conda-forge finds its files through this variable.
[ "$(command -v tsc)" != "$typescript/bin/tsc" ] || export CONDA_PREFIX=$typescript

# Packs the client, installs the tarball in a new project outside the checkout, and compiles the examples there.
enter_project() {
  project=$(mktemp -d)
  trap 'rm -rf "$project"' EXIT
  export npm_config_offline=true npm_config_update_notifier=false npm_config_loglevel=error
  npm pack --pack-destination "$project"
  cp -r examples tests tsconfig.json "$project"
  cd "$project"
  echo '{ "private": true, "type": "module" }' >package.json
  npm install --no-audit --no-fund ./counterfoil-*.tgz
  tsc --project examples
}
