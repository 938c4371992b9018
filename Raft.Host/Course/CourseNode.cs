using System.Net.Sockets;
using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Driver;
using Raft.Actors.Node;
using Raft.Actors.Protocol;
using Raft.Host.Course.Classic;
using Raft.Host.Course.Controller;
using Raft.Host.Nodes;
using Raft.Host.Store;

namespace Raft.Host.Course;

/// <summary>The console and the servers for a course, as long as a node runs.</summary>
/// <param name="settings">Which of them the node has.</param>
/// <param name="raft">The node's settings.</param>
/// <param name="log">The node's console.</param>
internal sealed class CourseNode(CourseSettings settings, RaftSettings raft, NodeLog log) : ICourseNode
{
    private readonly CourseConsole? _console = settings.Style switch
    {
        LogStyle.Classic => new ClassicConsole(log, settings.Classic, raft.Consensus.ElectionTimeoutMax),
        LogStyle.Controller => new ControllerConsole(log, settings.Controller.KeyCase),
        _ => null,
    };

    private ControllerServer? _controller;
    private ClassicServer? _classic;

    public NodeSetup Watch(NodeSetup setup) => _console is null ? setup : _console.Watch(setup);

    public void Open(
        RaftGroup group, StoreService store, Func<NodeId?> lastLeader,
        Func<CancellationToken, Task<TurnRecord?>> getState, TimeSpan timeout)
    {
        if (settings.Controller.Enabled)
            _controller = OpenController(
                new ControlledNode(group, new CourseStore(store, "controller", timeout), timeout));
        if (settings.Classic.Enabled)
            _classic = OpenClassic(group.Leadership, new CourseStore(store, "classic", timeout), lastLeader);
        _console?.Begin(getState);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var part in new IAsyncDisposable?[] { _classic, _controller, _console })
        {
            if (part is not null)
                await part.DisposeAsync();
        }
    }

    private ControllerServer OpenController(ControlledNode node)
    {
        try
        {
            var service = new ControllerService(
                node, settings.Controller, text => log.Line(LogEventId.ControllerCommand, text));
            var controller = ControllerServer.Start(settings.Controller, service);
            log.Line(
                LogEventId.ControllerListening,
                $"{raft.Node} accepts a controller on UDP {controller.EndPoint}", ("controller", controller.EndPoint));
            return controller;
        }
        catch (SocketException taken)
        {
            throw Ports.Taken("raft.host.controller.port", settings.Controller.Port, taken);
        }
    }

    private ClassicServer OpenClassic(Leadership leadership, CourseStore store, Func<NodeId?> lastLeader)
    {
        var service = new ClassicService(store, () => leadership.IsLeader, lastLeader);
        try
        {
            var server = ClassicServer.Start(settings.Classic, service);
            log.Line(
                LogEventId.ClassicListening,
                $"{raft.Node} accepts classic clients on {server.EndPoint}", ("classic", server.EndPoint));
            return server;
        }
        catch (SocketException taken)
        {
            throw Ports.Taken("raft.host.classic.port", settings.Classic.Port, taken);
        }
    }
}
