using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Accounts.Specs;

public sealed class ClusterCheckSpecs
{
    private readonly ClusterCheck _check = new();

    [Theory]
    [InlineData(true, 1, 3, HealthStatus.Unhealthy)]
    [InlineData(true, 2, 5, HealthStatus.Unhealthy)]
    [InlineData(true, 2, 3, HealthStatus.Healthy)]
    [InlineData(true, 1, 1, HealthStatus.Healthy)]
    [InlineData(true, 0, 3, HealthStatus.Healthy)]
    [InlineData(false, 1, 3, HealthStatus.Healthy)]
    public async Task Only_a_minority_beside_a_leader_fails_and_only_after_a_minute(
        bool hasLeader, int members, int voters, HealthStatus expected)
    {
        Assert.Equal(HealthStatus.Healthy, await At(0, hasLeader, members, voters));
        Assert.Equal(HealthStatus.Healthy, await At(59, hasLeader, members, voters));
        Assert.Equal(expected, await At(60, hasLeader, members, voters));
    }

    [Fact]
    public async Task The_minute_begins_again_after_a_time_in_the_majority()
    {
        await At(0, hasLeader: true, members: 1, voters: 3);
        await At(30, hasLeader: true, members: 3, voters: 3);

        Assert.Equal(HealthStatus.Healthy, await At(60, hasLeader: true, members: 1, voters: 3));
    }

    [Theory]
    [InlineData(true, 0, HealthStatus.Unhealthy)]
    [InlineData(true, 1, HealthStatus.Healthy)]
    [InlineData(false, 0, HealthStatus.Healthy)]
    public async Task A_process_without_a_node_fails_when_all_nodes_have_left_its_cluster(
        bool hasJoined, int members, HealthStatus expected)
    {
        _check.ObserveWithoutNode(TimeSpan.Zero, hasJoined, members);
        _check.ObserveWithoutNode(TimeSpan.FromMinutes(1), hasJoined, members);

        Assert.Equal(expected, (await _check.CheckHealthAsync(new())).Status);
    }

    private async Task<HealthStatus> At(int second, bool hasLeader, int members, int voters)
    {
        _check.Observe(TimeSpan.FromSeconds(second), hasLeader, members, voters);
        return (await _check.CheckHealthAsync(new())).Status;
    }
}
