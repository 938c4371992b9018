using Raft.Actors.Machines;

namespace Raft.Specs.Tools.Measure;

/// <summary>
/// The machine of <see cref="PlacedSetLife"/>: for each key some random bytes, and a version that grows.
/// </summary>
internal sealed class Parcels : RaftMachine<RaftMap<int, Parcels.Parcel>>
{
    public const int Bytes = 16 << 10;

    public Parcels() : base([])
    {
        Command((Store store) => { State = State.SetItem(store.Key, new(0, store.Content)); });
        Command((Stamp stamp) =>
        {
            if (State.TryGetValue(stamp.Key, out var parcel) && parcel.Version < stamp.Version)
                State = State.SetItem(stamp.Key, parcel with { Version = stamp.Version });
        });
        Query((Fetch fetch) => State.TryGetValue(fetch.Key, out var parcel)
            && parcel.Content.Span.SequenceEqual(ContentOf(fetch.Key)) ? parcel.Version : -1);
    }

    internal interface IKeyed
    {
        int Key { get; }
    }

    protected override long? EstimatedBytes => (long)State.Count * Bytes;

    /// <summary>Nothing can compress it, and anyone can check it.</summary>
    public static byte[] ContentOf(int key)
    {
        var content = new byte[Bytes];
        var next = (ulong)key + 1;
        foreach (ref var word in System.Runtime.InteropServices.MemoryMarshal.Cast<byte, ulong>(content.AsSpan()))
            word = (next = (next * 6364136223846793005) + 1442695040888963407) ^ (next >> 29);
        return content;
    }

    internal sealed record Parcel(long Version, RaftBytes Content);

    [RaftType("store")]
    internal sealed record Store(int Key, RaftBytes Content) : IRaftCommand, IKeyed;

    [RaftType("stamp")]
    internal sealed record Stamp(int Key, long Version) : IRaftCommand, IKeyed;

    /// <summary>Returns the version, or -1 if the content is missing or wrong.</summary>
    [RaftType("fetch")]
    internal sealed record Fetch(int Key) : IRaftQuery<long>, IKeyed;
}
