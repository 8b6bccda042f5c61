// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.schema;

/**
 * A schema as the registry returns it.
 *
 * @param name the name by which another schema refers to it, such as an import's path
 * @param type AVRO, PROTOBUF or JSON
 */
record SchemaText(String name, String type, String text) {}
