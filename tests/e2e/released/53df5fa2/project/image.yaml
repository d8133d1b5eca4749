format: 1
name: image
cluster: { nodes: 1, system: { image: ./counter.tar.gz } }
timeline: [{ label: down, at: 1s, crash: node-1, for: 1s }]
