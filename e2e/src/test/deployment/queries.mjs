// Standard input: JSON list of PromQL expressions. Standard output: for each the metrics that it names, or where it is wrong.
import { readFileSync } from 'node:fs'
import { parser } from '@prometheus-io/lezer-promql'

const answers = JSON.parse(readFileSync(0, 'utf8')).map(query => {
  const metrics = []
  let wrong = null
  parser.parse(query).iterate({
    enter: node => {
      if (node.type.isError) wrong ??= node.from
      if (node.name === 'VectorSelector' && node.node.getChild('Identifier')) {
        const name = node.node.getChild('Identifier')
        metrics.push(query.slice(name.from, name.to))
      }
    }
  })
  return { query, metrics, wrong }
})
console.log(JSON.stringify(answers))
