using Raft.Actors.Machines;
using Raft.Specs.InProcess.Typed.Immutable;

namespace Raft.Specs.InProcess.Typed.Values.Storable;

/// <summary>Pages as the replies of a group, and what an index means for its stored state.</summary>
public sealed class PagedQuerySpecs
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_client_pages_across_a_change_of_leader_and_can_tell_a_wrong_token_from_an_outage(bool inBackground)
    {
        using var cluster = DiaryCluster.Of(() => new Library(inBackground));
        Array.ForEach(["ana", "bo", "ana", "ana"], member => cluster.Send(new Lend(member)));
        var client = cluster.Follower().Group().Client.For<Library>();

        var first = cluster.Wait(client.Read(new LoansOf("ana", null)));
        cluster.Crash(cluster.WaitForLeader());
        var second = cluster.Wait(client.Read(new LoansOf("ana", first.Next)));

        Assert.Equal([0, 2, 3], first.Items.Concat(second.Items).Select(item => item.Key));
        Assert.Null(second.Next);
        Assert.True(cluster.Wait(client.TryRead(new LoansOf("bo", first.Next))).HasInvalidPageToken);
        Assert.Throws<InvalidPageTokenException>(() => cluster.Wait(client.Read(new LoansOf("ana", "nonsense"))));
    }

    [Fact]
    public void An_index_changes_neither_the_image_nor_the_digest_and_a_restore_builds_it()
    {
        var bytes = TypedBytes.ForStorable(null);
        var plain = new RaftMap<int, PlainLoan>(
            Enumerable.Range(0, 20_000).Select(id => KeyValuePair.Create(id, new PlainLoan($"{id % 10_000}"))));
        var before = new StreamedState(bytes.Format!, plain, plain.GetType());
        using var image = new MemoryStream();
        before.WriteTo(image);
        image.Position = 0;

        var indexed = (RaftMap<int, Loan>)StreamedState.Read(bytes, image, typeof(RaftMap<int, Loan>)).Value!;

        Assert.Equal([7, 10_007], indexed.Seek(loan => loan.Member).At("7").Select(item => item.Key));
        Assert.Equal(before.Digest, new StreamedState(bytes.Format!, indexed, indexed.GetType()).Digest);
        Assert.Null(new StoredShape(bytes.Format!, 1).Difference(plain.GetType(), indexed.GetType()));
    }

    private sealed record PlainLoan(string Member);

    private sealed record Loan([RaftIndex] string Member);

    [RaftType("lend")]
    private sealed record Lend(string Member) : IRaftCommand;

    [RaftType("loans-of")]
    private sealed record LoansOf(string Member, string? Next) : IRaftQuery<RaftPage<RaftItem<int, Loan>>>;

    private sealed class Library : RaftMachine<RaftMap<int, Loan>>
    {
        public Library(bool inBackground) : base([])
        {
            Command((Lend lend) => { State = State.SetItem(State.Count, new(lend.Member)); });
            Query((LoansOf of) => State.Seek(loan => loan.Member).At(of.Member).Page(2, of.Next), inBackground);
        }
    }
}
