using System.Diagnostics.CodeAnalysis;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.AspNetCore;
using Raft.Host.Store;
using static Raft.AspNetCore.NodeFeed;

namespace Raft.Host.Api;

/// <summary>The bodies that the store shares with embedded groups, with the store's commands and its level.</summary>
[SuppressMessage("Naming", "CA1708", Justification = "The rule takes the extension blocks for members with one name")]
internal static class StoreBodies
{
    extension(StatusBody)
    {
        /// <summary>The body for a node's status, with what autopilot does or waits for.</summary>
        public static StatusBody Of(NodeStatus status, string? autopilot = null) =>
            StatusBody.From(status, autopilot, HostMachine.KnownLevel);
    }

    extension(LogBody)
    {
        /// <summary>The body for a page.</summary>
        public static LogBody Of(LogPage page) => LogBody.From(page, CommandOf);
    }

    extension(EntryBody)
    {
        /// <summary>The body for an entry.</summary>
        public static EntryBody Of(LogEntry entry) => EntryBody.From(entry, CommandOf);
    }

    extension(CommandBody)
    {
        /// <summary>The body for a command's bytes.</summary>
        public static CommandBody Of(ReadOnlyMemory<byte> bytes) => CommandOf(bytes);
    }

    /// <summary>What a command does, in a few words.</summary>
    internal static string Summary(ReadOnlyMemory<byte> bytes) => KeyValueCodec.DecodeCommand(bytes, out _) switch
    {
        KeyValueCommand.Put put => $"{Shorten(put.Key)} = {Shorten(Text(put.Value))}",
        KeyValueCommand.CompareAndPut put => $"{Shorten(put.Key)} = {Shorten(Text(put.Value))}, if unchanged",
        KeyValueCommand.Delete delete => $"delete {Shorten(delete.Key)}",
        { } command => Shorten(command.Text()),
        _ => HostMachine.TextOf(bytes) ?? "a command",
    };

    private static string Text(ReadOnlyMemory<byte> value)
    {
        var (text, base64) = ValueText.Of(value.Length <= 4 * LongestText ? value : value[..0]);
        return value.Length > 4 * LongestText ? $"({value.Length} bytes)" : text ?? base64!;
    }

    private static CommandBody CommandOf(ReadOnlyMemory<byte> bytes) => HostMachine.TextOf(bytes) is { } change
        ? new CommandBody("users", Change: change)
        : OfKeys(bytes);

    private static CommandBody OfKeys(ReadOnlyMemory<byte> bytes) =>
        KeyValueCodec.DecodeCommand(bytes, out var problem) switch
        {
            KeyValueCommand.Put put => Put("put", put.Key, put.Value, null),
            KeyValueCommand.CompareAndPut put => Put("compareAndPut", put.Key, put.Value, put.IfIndex),
            KeyValueCommand.Delete delete => new CommandBody("delete", delete.Key),
            { } command => new CommandBody("store", Change: command.Text()),
            _ => new CommandBody("unreadable", Problem: problem),
        };

    private static CommandBody Put(string type, string key, ReadOnlyMemory<byte> value, long? ifIndex)
    {
        var (text, base64) = ValueText.Of(value);
        return new CommandBody(type, key, text, base64, ifIndex);
    }
}
