pins=package-lock.json

install() {
    need npm
    cp "$suite/package.json" "$suite/package-lock.json" .
    npm ci --silent --no-audit --no-fund --ignore-scripts
}

check() {
    # Node.js looks for packages beside the file that imports them.
    cp "$suite"/*.mjs "$scratch"
    ln -sfn "$PWD/node_modules" "$scratch/node_modules"
    node "$scratch/$1.mjs"
}
