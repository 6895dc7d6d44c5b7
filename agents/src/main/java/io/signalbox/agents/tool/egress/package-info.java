/**
 * Egress control for outbound calls. Host names are checked against an allow list, and addresses by
 * their range.
 */
@NullMarked
package io.signalbox.agents.tool.egress;

import org.jspecify.annotations.NullMarked;
