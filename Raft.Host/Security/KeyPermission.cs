using System.Text.Json.Serialization;
using Raft.Actors.Store;

namespace Raft.Host.Security;

/// <summary>
/// What a role allows for a range of keys. Other than a <see cref="Grant"/>, it can allow to write and not to read.
/// </summary>
/// <param name="Read">Whether the keys may be read.</param>
/// <param name="Write">Whether they may be written.</param>
/// <param name="Key">The first key.</param>
/// <param name="End">The first key after the range: null for one key, and empty for a range without an end.</param>
internal sealed record KeyPermission(bool Read, bool Write, byte[] Key, byte[]? End)
{
    /// <summary>The same as a right for the keys with a prefix.</summary>
    public static KeyPermission Of(Grant grant)
    {
        var keys = KeyRange.Prefix(grant.Prefix);
        return new(true, grant.Right >= Right.Write, keys.Start.ToArray(), keys.End!.Value.ToArray());
    }

    /// <summary>The keys.</summary>
    [JsonIgnore]
    public KeyRange Keys => End is null ? KeyRange.Of(Key) : KeyRange.Between(Key, End);

    /// <summary>Whether etcd takes this for a range with keys. Otherwise it allows nothing in a role.</summary>
    [JsonIgnore]
    public bool HasKeys => Key.Length > 0 && Keys.Contains(Key);

    public override string ToString() => $"{(Read ? "read " : "")}{(Write ? "write " : "")}'{Keys}'";

    /// <summary>Whether two permissions are for the same range.</summary>
    public bool IsFor(byte[] key, byte[]? end) => Key.AsSpan().SequenceEqual(key)
        && End is null == end is null && End.AsSpan().SequenceEqual(end);
}
