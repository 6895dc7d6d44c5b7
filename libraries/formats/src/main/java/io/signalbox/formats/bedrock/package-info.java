/** The codec of Amazon Bedrock's Converse and ConverseStream operations. */
@NullMarked
package io.signalbox.formats.bedrock;

import org.jspecify.annotations.NullMarked;
