using Akka.Actor;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.AkkaFacts;

public sealed class UntrustedModeSpecs : IAsyncLifetime
{
    private readonly Peer _client = Peer.Start("client");
    private readonly Peer _guarded = Peer.Start("guarded", """
        akka.remote.untrusted-mode = on
        akka.remote.trusted-selection-paths = ["/user/door"]
        """);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _client.DisposeAsync();
        await _guarded.DisposeAsync();
    }

    [Fact]
    public async Task A_message_to_a_reference_is_accepted()
    {
        var recorder = _guarded.NewRecorder("inside");
        _client.Resolve(_guarded, "/user/inside").Tell("hello");
        Assert.Equal("hello", await recorder.Next("for the message"));
    }

    [Fact]
    public async Task A_selection_of_a_trusted_path_is_accepted()
    {
        var door = _guarded.NewRecorder("door");
        _client.Select(_guarded, "/user/door").Tell("hello");
        Assert.Equal("hello", await door.Next("for the message"));
    }

    [Fact]
    public async Task A_selection_of_any_other_path_is_dropped()
    {
        var inside = _guarded.NewRecorder("inside");
        _client.Select(_guarded, "/user/inside").Tell("by selection");
        _client.Resolve(_guarded, "/user/inside").Tell("by reference");
        Assert.Equal("by reference", await inside.Next("for the message that follows"));
    }

    [Fact]
    public async Task A_wildcard_is_dropped_even_if_it_matches_a_trusted_path()
    {
        var door = _guarded.NewRecorder("door");
        _client.Select(_guarded, "/user/*").Tell("by wildcard");
        _client.Select(_guarded, "/user/door").Tell("by name");
        Assert.Equal("by name", await door.Next("for the message that follows"));
    }

    [Fact]
    public async Task A_poison_pill_is_dropped()
    {
        var inside = _guarded.NewRecorder("inside");
        var target = _client.Resolve(_guarded, "/user/inside");
        target.Tell(PoisonPill.Instance);
        target.Tell("still there?");
        Assert.Equal("still there?", await inside.Next("for the message that follows"));
    }

    [Fact]
    public async Task A_poison_pill_is_dropped_on_a_trusted_path_too()
    {
        var door = _guarded.NewRecorder("door");
        var selection = _client.Select(_guarded, "/user/door");
        selection.Tell(PoisonPill.Instance);
        selection.Tell("still there?");
        Assert.Equal("still there?", await door.Next("for the message that follows"));
    }

    [Fact]
    public async Task An_untrusted_mode_system_can_send_any_message()
    {
        var recorder = _client.NewRecorder("recorder");
        _guarded.Select(_client, "/user/recorder").Tell("hello");
        Assert.Equal("hello", await recorder.Next("for the message"));
    }
}
