using System.Text.Json.Serialization;
using Raft.AspNetCore;

namespace Raft.Host.Api;

/// <summary>What <c>raft export</c> has written.</summary>
internal sealed record ExportBody(
    string File, IReadOnlyList<ExportedTableBody> Tables, IReadOnlyList<ExportedShardBody> Shards);

/// <summary>A table by its name in SQL, and its rows in all shards.</summary>
internal sealed record ExportedTableBody(string Name, long Rows);

/// <summary>The state of a group or a shard that an export holds.</summary>
/// <param name="Shard">The number of the shard, from 1. A single group has 1.</param>
/// <param name="Name">The name of the group.</param>
/// <param name="History">Its history. Positions can be compared only within one.</param>
/// <param name="Position">The export has each command whose reply has this index or a lower one, and no other.</param>
/// <param name="Taken">The time of its backup.</param>
internal sealed record ExportedShardBody(int Shard, string? Name, string? History, long Position, DateTime? Taken);

/// <summary>Writes these bodies without reflection.</summary>
[JsonSerializable(typeof(ExportBody))]
internal sealed partial class ExportJson : JsonSerializerContext
{
    /// <summary>The context to use.</summary>
    public static ExportJson Bodies { get; } = new(AdminJson.NewOptions());
}
