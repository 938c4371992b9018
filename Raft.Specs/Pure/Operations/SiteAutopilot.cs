using Raft.Actors.Autopilot;
using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Operations;

/// <summary>Runs autopilot beside each node. Akka.Cluster's members are the processes that run.</summary>
internal sealed class SiteAutopilot(Site site)
{
    private static readonly TimeSpan Interval = Site.Ms(150);

    /// <summary>What the settings of autopilot tell the offline tools.</summary>
    public static readonly ExpectedVoters Expected = new(2, 5, null);

    private readonly Dictionary<Server, (long Life, AutopilotDriver Driver)> _drivers = [];

    public void Start() => site.Cluster.After(Interval, () =>
    {
        var running = site.Servers.Where(server => server.IsRunning).ToDictionary(one => one, one => one.Status);
        foreach (var (server, own) in running)
        {
            var driver = DriverOf(server);
            driver.ClusterMembers.RequestSent();
            foreach (var (other, status) in running)
            {
                driver.ClusterMembers.Update(other.Member.Address, "", isUp: true);
                driver.ClusterMembers.RecordAnswer(other.Member.Address, status);
            }

            if (driver.Strangers(own) is [_, ..] strangers)
                server.Node.Tell(new ForeignNodesSeen(strangers));
            if (own.Serving.Has(Blockers.AwaitsBootstrap))
                server.Node.Tell(new GroupSeen(driver.SeesGroup));
            CarryOut(server, driver.Decide(own, site.Cluster.Now));
        }

        Start();
    });

    private void CarryOut(Server server, AutopilotDecision decision)
    {
        if (decision.Order is not { } order)
            return;
        site.Cluster.Say($"autopilot of {server.Id}: {decision.Reason}");
        if (order.Action == AutopilotAction.Found)
            server.Node.Tell(new BootstrapGroup(order.Members.Members));
        else
            server.Node.Ask(new ClientCall(1, order.Members, 0), _ => { });
    }

    private AutopilotDriver DriverOf(Server server)
    {
        if (_drivers.TryGetValue(server, out var known) && known.Life == server.Node.Crashes)
            return known.Driver;
        var settings = new AutopilotSettings
        {
            Founder = site.Servers[0].Member.Address,
            BootstrapExpect = Expected.Least,
            Interval = Interval,
            Stabilisation = Site.Ms(400),
            DeadServer = Site.Ms(2500),
        };
        var driver = new AutopilotDriver(settings, server.Member.Address, site.Cluster.Settings.ElectionTimeoutMax);
        _drivers[server] = (server.Node.Crashes, driver);
        return driver;
    }
}
