/** The codecs of Anthropic's Messages API, and the rules for Claude models that Bedrock shares. */
@NullMarked
package io.signalbox.protocol.llm.anthropic;

import org.jspecify.annotations.NullMarked;
