/**
 * Types shared by all tool executors: the executor interface, its exception, idempotency markers
 * and schema validation.
 */
@NullMarked
package io.signalbox.agents.tool.support;

import org.jspecify.annotations.NullMarked;
