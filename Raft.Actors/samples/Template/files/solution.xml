<Solution>
  <Project Path="Warehouse/Warehouse.csproj" />
  <Project Path="Warehouse.Specs/Warehouse.Specs.csproj" />
</Solution>
