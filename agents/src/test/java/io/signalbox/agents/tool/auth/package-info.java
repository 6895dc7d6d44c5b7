@NullMarked
package io.signalbox.agents.tool.auth;

import org.jspecify.annotations.NullMarked;
