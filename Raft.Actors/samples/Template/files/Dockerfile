# Build it in this folder: docker build --tag warehouse:1 .
FROM mcr.microsoft.com/dotnet/sdk:11.0 AS build
WORKDIR /source
# The packages come first, so that a change of the code does not download them again.
COPY *.csproj ./
RUN dotnet restore
COPY . .
RUN dotnet publish --configuration Release --no-restore --output /app

FROM mcr.microsoft.com/dotnet/aspnet:11.0
WORKDIR /app
COPY --from=build /app .
# The node's data. Mount a volume here: a node that loses its disk has to be added to the group again.
RUN mkdir /data && chown "$APP_UID" /data
USER $APP_UID
VOLUME /data
ENTRYPOINT ["dotnet", "Warehouse.dll"]
