// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.GeneratedFile;
import io.tidemark.cli.InProcess;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.engine.observe.Metric;
import io.tidemark.metadata.control.TopicConfigs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;

/** The surfaces that need no running node: proto definitions, commands, settings and metrics. */
final class Declarations {
    private Declarations() {}

    static Surface proto(Path checkout) throws IOException, ReflectiveOperationException {
        Surface surface = new Surface();
        for (Class<?> type : JavaApi.classes(checkout, "proto")) {
            if (GeneratedFile.class.isAssignableFrom(type)) {
                FileDescriptor file =
                        (FileDescriptor) type.getMethod("getDescriptor").invoke(null);
                surface.of(file.getName()).add(type.getName());
                file.getMessageTypes().forEach(message -> add(surface, message));
                file.getEnumTypes().forEach(values -> add(surface, values));
                file.getServices().stream()
                        .flatMap(service -> service.getMethods().stream())
                        .forEach(method -> surface.of(method.getService().getFullName())
                                .add(method.getName()
                                        + (method.isClientStreaming() ? "(stream " : "(")
                                        + method.getInputType().getName()
                                        + (method.isServerStreaming() ? ") stream " : ") ")
                                        + method.getOutputType().getName()));
            }
        }
        return surface;
    }

    private static void add(Surface surface, Descriptor message) {
        Set<String> fields = surface.of(message.getFullName());
        for (FieldDescriptor field : message.getFields()) {
            fields.add(field.getName() + " = " + field.getNumber() + " " + field.getType()
                    + field.toProto().getTypeName()
                    + (field.isRepeated() ? " repeated" : "")
                    + (field.getContainingOneof() == null
                            ? ""
                            : " in " + field.getContainingOneof().getName()));
        }
        message.getNestedTypes().forEach(nested -> add(surface, nested));
        message.getEnumTypes().forEach(nested -> add(surface, nested));
    }

    private static void add(Surface surface, EnumDescriptor values) {
        values.getValues()
                .forEach(value -> surface.of(values.getFullName()).add(value.getName() + " = " + value.getNumber()));
    }

    static Surface commands() {
        Surface surface = new Surface();
        addCommand(surface, "tidemark", InProcess.commands().getCommandSpec());
        return surface;
    }

    private static void addCommand(Surface surface, String name, CommandSpec command) {
        Set<String> members = surface.of(name);
        command.optionsMap().forEach((flag, option) -> {
            if (option.hidden()) {
                return;
            }
            members.add(flag + (option.arity().min() > 0 ? " VALUE" : ""));
            if (option.required() && option.group() == null) {
                members.add(Surface.REQUIRED + flag);
            }
        });
        command.positionalParameters().forEach(argument -> {
            String position = "argument " + argument.index().min();
            members.add(position);
            if (argument.required()) {
                members.add(Surface.REQUIRED + position);
            }
        });
        command.subcommands().forEach((word, child) -> {
            // The reference shows neither hidden commands nor aliases of commands.
            if (word.equals(child.getCommandName())
                    && !child.getCommandSpec().usageMessage().hidden()) {
                addCommand(surface, name + " " + word, child.getCommandSpec());
            }
        });
    }

    static Surface metrics() {
        Surface surface = new Surface();
        for (Metric metric : Metric.values()) {
            surface.of(metric.exportedName()).add("is a " + metric.type());
            surface.of(metric.exportedName()).addAll(metric.labels());
        }
        return surface;
    }

    static Surface settings() {
        Surface surface = new Surface();
        NodeConfig.keys().forEach(key -> surface.of("node").add(key.name() + " " + key.variable()));
        TopicConfigs.keys().forEach(key -> surface.of("topic").add(key.name()));
        ClientKeys.all().forEach(key -> surface.of("client").add(key.name()));
        return surface;
    }
}
