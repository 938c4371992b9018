using System.Net;
using Akka.Configuration;
using Raft.Actors;
using Raft.Actors.Configuration;
using Raft.Host.Course.Classic;
using Raft.Host.Course.Controller;
using Raft.Host.Nodes;

namespace Raft.Host.Course;

/// <summary>The style of the lines on the node's console.</summary>
internal enum LogStyle
{
    /// <summary>The node's own lines.</summary>
    Standard,

    /// <summary>The lines of a course's key-value store, for events of the consensus.</summary>
    Classic,

    /// <summary>The lines of a course's nodes with a controller, for the same events.</summary>
    Controller,
}

/// <summary>
/// What courses need from a node, and the only way from a node's start into this folder: the settings under
/// <c>raft.host.controller</c> and <c>raft.host.classic</c>, and <c>raft.host.log.style</c>.
/// </summary>
/// <param name="Controller">The settings for a controller.</param>
/// <param name="Classic">The settings for clients of the key-value store.</param>
/// <param name="Style">The lines on the console.</param>
internal sealed record CourseSettings(ControllerSettings Controller, ClassicSettings Classic, LogStyle Style) : ICourse
{
    public bool HasConsole => Style != LogStyle.Standard;

    public bool HasPorts => Controller.Enabled || Classic.Enabled;

    /// <summary>Reads and checks the settings.</summary>
    /// <exception cref="RaftConfigException">A setting cannot be used.</exception>
    public static CourseSettings Create(Config config)
    {
        var read = new SettingsReader(config);
        var style = read.OneOf<LogStyle>("raft.host.log.style");
        // JSON always has the node's own style.
        var isText = read.OneOf<LogFormat>("raft.host.log.format") == LogFormat.Text;
        return new CourseSettings(
            ControllerSettings.Create(config, read), ClassicSettings.Create(read), isText ? style : LogStyle.Standard);
    }

    public void RefuseIfOpen(bool hasTokens, string acceptance)
    {
        if (Controller.Enabled && !IPAddress.IsLoopback(Controller.Host))
            throw new RaftConfigException(
                "raft.host.controller.host",
                $"{Controller.Host}",
                "anyone who reaches this address could write everything and shut the node down, "
                    + $"since a controller sends no token: set {acceptance} = on");
        if (Controller.Enabled && hasTokens)
            throw new RaftConfigException(
                "raft.host.controller.enabled",
                "on",
                "a controller sends no token, and could write, read and shut the node down: "
                    + $"remove raft.host.http.tokens, or set {acceptance} = on");
        if (Classic.Enabled && !IPAddress.IsLoopback(Classic.Host))
            throw new RaftConfigException(
                "raft.host.classic.host",
                $"{Classic.Host}",
                "anyone who reaches this address could read and write everything, since this protocol has no tokens: "
                    + $"set {acceptance} = on");
    }

    public void CheckPorts()
    {
        if (Controller.Enabled && ControllerServer.Problem(Controller) is { } problem)
            throw new RaftConfigException("raft.host.controller.port", $"{Controller.Port}", problem)
            {
                CanPass = true,
            };
        if (Classic.Enabled)
            Ports.Check("raft.host.classic.port", $"{Classic.Port}", Classic.Host.ToString(), Classic.Port);
    }

    public ICourseNode Start(RaftSettings raft, NodeLog log) => new CourseNode(this, raft, log);
}
