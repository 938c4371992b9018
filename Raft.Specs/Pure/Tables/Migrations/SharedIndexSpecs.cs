using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Migrations;

/// <summary>Searches and unique indexes of a table whose rows are converted.</summary>
public sealed class SharedIndexSpecs : TableBench
{
    private const int Rows = 1200;

    private readonly RaftTable<int, Member> _old;

    public SharedIndexSpecs() => Load(_old = Deploy<Member>(), Rows, key => new($"m{key}", $"n{key}"));

    [Theory]
    [InlineData(1)]
    [InlineData(1100)]
    public void No_search_relies_on_an_index_whose_value_the_function_changes_in_any_row(int odd)
    {
        Do(() => _old.Set(odd, new("Odd", "odd")));
        var members = DeployLowering();

        Assert.Contains($"at {odd}, its migration changes Mail", NeedsUpgrade(() => Find(members, "odd")));
        NeedsUpgrade(() => Do(() => members.Set(0, new("odd", "again"))));
        Assert.Equal("m2", Read(() => members[2].Mail));
    }

    [Fact]
    public void Nor_on_one_that_the_node_has_not_checked_to_its_end()
    {
        var members = DeployLowering();
        ((IStateMachine)Machine).Restore(new MemoryStream(Image()));
        Engine.CheckIndexes();

        Assert.Contains("still checking", Waits(() => Find(members, "m7")));
        CheckIndexes();
        Find(members, "m7");
    }

    [Fact]
    public void A_row_that_an_old_leader_writes_later_is_checked_too_and_its_removal_ends_the_refusals()
    {
        var (image, position) = (Image(), Index);
        Do(() => _old.Set(3, new("Odd", "odd")));
        var members = DeployLowering();
        ((IStateMachine)Machine).Restore(new MemoryStream(image));
        CheckIndexes();

        Engine.Apply(new(position + 1, 1), Log[^1].Payload);

        NeedsUpgrade(() => Find(members, "odd"));
        Do(() => members.Remove(3));
        Waits(() => Find(members, "odd"));
        CheckIndexes();
        Find(members, "odd");
    }

    [Fact]
    public void A_unique_index_that_only_the_new_record_has_takes_new_values_when_the_copy_is_ready()
    {
        var members = Deploy<Named>((release, table) => release.Migrates(
            table, (Member old) => new Named(old.Mail, old.Name), one => new Member(one.Mail, one.Name)));

        Assert.Contains("takes no new value", Waits(() => Do(() => members.Set(0, new("new", "n1")))));
        Do(() => members.Set(1, members[1] with { Mail = "changed" }));
        Assert.Empty(Try());

        Assert.Contains("has the same values", Fails(() => Do(() => members.Set(0, new("new", "n1")))));
        Do(() => members.Set(0, new("new", "new")));
    }

    private void Find(RaftTable<int, Member> members, string mail) =>
        Do(() => _ = members.Seek(one => one.Mail).At(mail).Any());

    private RaftTable<int, Member> DeployLowering() => Deploy<Member>((release, table) =>
        release.Migrates(table, (Member old) => old with { Mail = old.Mail.ToLowerInvariant() }, one => one));

    private sealed record Member([RaftIndex(Unique = true)] string Mail, [RaftIndex] string Name);

    private sealed record Named([RaftIndex(Unique = true)] string Mail, [RaftIndex(Unique = true)] string Name);
}
