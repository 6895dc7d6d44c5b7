/** Tests of how secrets are kept out of what is shown. */
@NullMarked
package io.signalbox.agents.tool.secrets;

import org.jspecify.annotations.NullMarked;
