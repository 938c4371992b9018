using Raft.Actors.Consensus;
using Raft.Actors.Protocol;
using static Raft.Specs.Pure.Core.Consensus.Given;

namespace Raft.Specs.Pure.Core.Consensus;

/// <summary>Only a leader that knows the hold can end it.</summary>
public sealed class KeptHoldSpecs
{
    private readonly Follower _follower = new(Node(Me, Voters(3).WithHold(true), term: 1, log: [1]), Start);

    [Theory]
    [InlineData(FeatureLevel.OldestLibrary, true)]
    [InlineData(FeatureLevel.SafeDefaults, false)]
    public void By_an_entry(int library, bool isKept)
    {
        LogEntry entry = new() { Index = 2, Term = 1, Kind = EntryKind.Configuration, Configuration = Voters(4) };

        Done(From(library, Append(term: 1, prevIndex: 1, prevTerm: 1, [entry])));

        Assert.Equal(Voters(4).WithHold(isKept), _follower.Replica.Ledger.Configuration);
    }

    [Theory]
    [InlineData(FeatureLevel.OldestLibrary, true)]
    [InlineData(FeatureLevel.SafeDefaults, false)]
    public void By_a_snapshot(int library, bool isKept)
    {
        byte[] image = [1, 2, 3];
        var header = new SnapshotHeader(20, 1, 0, Voters(3), image.Length, Crc32C.Of(image));

        var turn = From(library, new InstallSnapshot(1, header, 0, image, Crc32C.Of(image), 1));

        Assert.Equal(isKept, turn.Part!.Header!.Configuration.IsOnHold);
    }

    private Turn From(int library, PeerMessage message) =>
        _follower.On(new Received(Other, message) { LibraryLevel = library }, Start);
}
