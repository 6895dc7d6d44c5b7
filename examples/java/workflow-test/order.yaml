document: {dsl: '1.0.3', namespace: shop, name: order, version: '1.0.0'}
do:
  - charge:
      call: tool
      with: {tool: billing.charge, arguments: {id: '${ .id }', cents: '${ .cents }'}}
  - review:
      call: approval
      with: {title: '${ "Ship the order with \(.)?" }', approvers: ['role:admin'], onReject: continue}
      output: {as: '${ "\($input): \(.decision)" }'}
