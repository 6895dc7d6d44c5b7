/** The codecs of Anthropic's Messages API, and the rules for Claude models that Bedrock shares. */
@NullMarked
package io.signalbox.formats.anthropic;

import org.jspecify.annotations.NullMarked;
