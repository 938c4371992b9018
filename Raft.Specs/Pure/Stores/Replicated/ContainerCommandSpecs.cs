using Raft.Actors.Machines;
using Raft.Actors.Replicated;
using static Raft.Actors.Replicated.ContainerCommand;
using static Raft.Specs.Pure.Stores.Replicated.ContainerBytes;

namespace Raft.Specs.Pure.Stores.Replicated;

/// <summary>What each command does to its container, and what is refused.</summary>
public sealed class ContainerCommandSpecs
{
    private readonly ContainerMachine _machine = new();
    private long _index;

    [Fact]
    public void A_conditional_value_is_set_only_over_the_expected_write()
    {
        Assert.True(Apply(new SetValueIf("v", Bytes("1"), 0)).WasDone);

        Assert.Equal([0, 1], Apply(new SetValueIf("v", Bytes("2"), 0)).Numbers);
        Assert.True(Apply(new SetValueIf("v", Bytes("3"), 1)).WasDone);
        Assert.Equal("3", Value("v"));
    }

    [Theory]
    [InlineData("9223372036854775807", 1, null)]
    [InlineData("-9223372036854775808", -1, null)]
    [InlineData("40", 2, "42")]
    [InlineData("40 ", 2, null)]
    [InlineData("\"forty\"", 2, null)]
    public void An_addition_that_has_no_result_is_refused_and_changes_nothing(string before, long amount, string? after)
    {
        Apply(new SetValue("v", Bytes(before)));

        Assert.Equal(after is null ? ContainerOp.Refused : ContainerOp.Done, Apply(new AddToValue("v", amount)).Op);

        Assert.Equal(after ?? before, Value("v"));
    }

    [Fact]
    public void A_command_for_another_kind_of_container_is_refused()
    {
        Apply(new Append("c", [Bytes("1")]));

        Assert.Equal("c is a list", Apply(new SetValue("c", Bytes("2"))).Text);
        Assert.Equal("c is a list", Apply(new Acquire("c", "ana", 1000)).Text);
        Assert.Equal(1, Ask(ContainerOp.Length, "c").Numbers[0]);
    }

    [Fact]
    public void A_value_does_not_change_with_the_buffer_that_it_came_in()
    {
        var buffer = new SetValue("v", Bytes("before")).ToBytes().ToArray();
        _machine.Apply(new CommandContext(1, 1), buffer);
        Array.Fill(buffer, (byte)'x');

        Assert.Equal("before", Value("v"));
    }

    [Fact]
    public void A_key_keeps_its_place_when_its_value_changes_and_leaves_it_when_it_is_removed()
    {
        Apply(new SetKeys("d", [Bytes("b"), Bytes("1"), Bytes("a"), Bytes("2"), Bytes("c"), Bytes("3")]));
        Apply(new SetKeys("d", [Bytes("b"), Bytes("4")]));
        Assert.Equal(["b", "a", "c"], Keys());

        Apply(new RemoveKey("d", Bytes("b")));
        Apply(new AddKey("d", Bytes("b"), Bytes("5")));
        Assert.Equal(["a", "c", "b"], Keys());

        _machine.Restore(new MemoryStream(ImageOf(_machine)));
        Apply(new AddKey("d", Bytes("0"), Bytes("6")));
        Assert.Equal(["a", "c", "b", "0"], Keys());
    }

    [Fact]
    public void A_page_is_bounded_in_items_and_in_bytes_and_is_never_empty()
    {
        Apply(new Append("l", [.. Enumerable.Repeat(Bytes("x"), ContainerLimits.MaxPageItems + 1)]));
        Apply(new Append("m", [.. Enumerable.Repeat(Bytes(new string('x', ContainerLimits.MaxPageBytes / 2)), 3)]));

        Assert.Equal(ContainerLimits.MaxPageItems, Ask(ContainerOp.PageOfList, "l", 0, 1_000_000).Blobs.Count);
        Assert.Equal(2, Ask(ContainerOp.PageOfList, "m", 0, 1000).Blobs.Count);
        Assert.Single(Ask(ContainerOp.PageOfList, "m", 0, 0).Blobs);
    }

    [Fact]
    public void A_name_has_1_to_256_bytes()
    {
        Assert.Equal(ContainerOp.Refused, Apply(new SetValue("", Bytes("1"))).Op);
        Assert.Equal(ContainerOp.Refused, Apply(new SetValue(new string('é', 129), Bytes("1"))).Op);
        Assert.Equal(ContainerOp.Done, Apply(new SetValue(new string('é', 128), Bytes("1"))).Op);
    }

    [Fact]
    public void Only_the_token_of_the_present_lock_releases_it()
    {
        Apply(new Acquire("k", "ana", 1000));
        Apply(new Release("k", "ana", 1));
        Apply(new Acquire("k", "ana", 1000));

        Assert.Equal([0], Apply(new Release("k", "ana", 1)).Numbers);
        Assert.Equal([1], Apply(new Release("k", "ana", 3)).Numbers);
    }

    private IEnumerable<string> Keys() => Ask(ContainerOp.PageOfKeys, "d", 0, 100).Blobs.Select(Text);

    private string Value(string name) => Text(Ask(ContainerOp.GetValue, name).Blobs[0]);

    private ContainerFrame Apply(ContainerCommand command) =>
        ContainerFrame.Read(_machine.Apply(new CommandContext(++_index, 1), command.ToBytes()), out _)!;

    private ContainerFrame Ask(ContainerOp op, string name, params long[] numbers) =>
        ContainerFrame.Read(_machine.Query(new ContainerFrame(op, name, numbers, []).ToBytes()), out _)!;
}
